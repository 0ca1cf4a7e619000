// Trades the token in the link of `unibus console` for the key that its requests need.

const KEY = 'unibus-console-key';

const tokenInLink = () => new URLSearchParams(location.hash.slice(1)).get('token');

async function logIn() {
  const token = tokenInLink();
  if (token) {
    history.replaceState(null, '', location.pathname);
    const request = { method: 'POST', headers: { Authorization: `Bearer ${token}` }, signal: AbortSignal.timeout(10_000) };
    const { key } = await (await fetch('api/login', request)).json();
    if (key) {
      localStorage.setItem(KEY, key);
    }
  }
  return localStorage.getItem(KEY);
}

const login = logIn().catch(() => null); // the refusal of the next request says what to do

window.addEventListener('hashchange', () => tokenInLink() && location.reload());

/** @returns {Promise<Record<string, string>>} the headers that admit this browser */
export async function credentials() {
  const key = await login;
  return key ? { Authorization: `Bearer ${key}` } : {};
}
