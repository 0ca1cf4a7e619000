// Says where an error has happened, without its message, which may hold secrets.

const INNERMOST = 2;
/** The handler and the work of its step, however deep a library is below them. */
const OUTERMOST = 3;
const PLACE_LENGTH = 120;
const STACK_LENGTH = 20_000;
const FRAME = /^ {4}at (?:async )?(?:([^(]*) \()?(.+:\d+:\d+)\)?$/;
const OWN_FOLDER = /^ {4}at (?:[^(]* \()?(.*[/\\]dist[/\\])places\.js:/m.exec(String(new Error().stack))?.[1];

/** Returns a few frames outside Node.js and unibus, the innermost first, as in `charge (shop/pay.js:12:1)`. */
export function placesOf(error: unknown): string[] {
  const { stack, message } = Object(error);
  if (typeof stack !== 'string') return [];
  const start = typeof message === 'string' && stack.includes(message) ? stack.indexOf(message) + message.length : 0;
  const places = stack
    .slice(start, start + STACK_LENGTH)
    .split('\n')
    .flatMap((line) => {
      const [, name, file] = FRAME.exec(line) ?? [];
      if (!file || /^(node|data):|^eval at /.test(file) || (OWN_FOLDER && file.startsWith(OWN_FOLDER))) return [];
      return `${name ?? '<anonymous>'} (${file.split(/[/\\]/).slice(-2).join('/')})`.slice(-PLACE_LENGTH);
    });
  return [...places.slice(0, INNERMOST), ...places.slice(INNERMOST).slice(-OUTERMOST)];
}
