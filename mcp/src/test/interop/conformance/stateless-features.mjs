// The features of the revision 2026-07-28 alone: the server asks for input in its result, and the client repeats its request.
import { randomUUID } from 'node:crypto';
import { CLIENT_CAPABILITIES_META_KEY, fromJsonSchema, inputRequired, ProtocolError } from '@modelcontextprotocol/server';
import { elicitation, objectOf, sampling, say, text, toolsOf } from './content.mjs';

const NAME = elicitation('What is your name?', objectOf('string', 'name'));
const COLOR = elicitation('What is your favorite color?', objectOf('string', 'color'));
const CONFIRM = elicitation('Please confirm', objectOf('boolean', 'ok'));
const ROOTS = { method: 'roots/list', params: {} };
const GREETING = sampling('Generate a greeting');
const MIRRORED = fromJsonSchema({
  type: 'object',
  properties: { region: { type: 'string', 'x-mcp-header': 'Region' } },
  required: ['region'],
});

// Nobody can guess these, so a state that is neither was tampered with.
const [FIRST, SECOND] = [randomUUID(), randomUUID()];

export function verifyState(state) {
  if (state !== FIRST && state !== SECOND) throw new ProtocolError(-32602, 'The state is not from this server');
}

/** Returns a request for the inputs, or nothing once the client has given them all. */
function missing({ mcpReq }, inputRequests, requestState) {
  const isComplete = Object.keys(inputRequests).every((key) => mcpReq.inputResponses?.[key]);
  return isComplete && mcpReq.requestState() === requestState ? undefined : inputRequired({ inputRequests, requestState });
}

const answered = ({ mcpReq }) => say(`state-ok: ${JSON.stringify(mcpReq.inputResponses)}`);
const asking = (inputs, state) => (_, context) => missing(context, inputs, state) ?? answered(context);

export function addStatelessFeatures(server, notify) {
  const tool = toolsOf(server);
  tool('test_input_required_result_elicitation', asking({ user_name: NAME }));
  tool('test_input_required_result_sampling', asking({ capital_question: sampling('What is the capital of France?') }));
  tool('test_input_required_result_list_roots', asking({ client_roots: ROOTS }));
  tool('test_input_required_result_request_state', asking({ confirm: CONFIRM }, FIRST));
  tool('test_input_required_result_tampered_state', asking({ confirm: CONFIRM }, FIRST));
  tool('test_input_required_result_multiple_inputs', asking({ user_name: NAME, greeting: GREETING, client_roots: ROOTS }, FIRST));
  tool('test_input_required_result_multi_round', (_, context) => {
    const firstRound = context.mcpReq.requestState() === SECOND ? undefined : missing(context, { step1: NAME }, FIRST);
    return firstRound ?? missing(context, { step2: COLOR }, SECOND) ?? answered(context);
  });
  tool('test_input_required_result_capabilities', (_, context) => {
    const can = context.mcpReq.envelope[CLIENT_CAPABILITIES_META_KEY];
    return (
      missing(context, { ...(can.sampling && { greeting: GREETING }), ...(can.elicitation && { user_name: NAME }) }) ?? answered(context)
    );
  });
  tool('test_missing_capability', asking({ greeting: GREETING }));
  tool('test_streaming_elicitation', asking({ user_name: NAME }));
  tool('test_custom_headers', ({ region }) => say(region), MIRRORED);
  tool('test_trigger_tool_change', () => {
    notify.toolsChanged();
    return say('Told');
  });
  tool('test_trigger_prompt_change', () => {
    notify.promptsChanged();
    return say('Told');
  });

  const CONTEXT = { user_context: elicitation('What context should the prompt use?', objectOf('string', 'context')) };
  server.registerPrompt(
    'test_input_required_result_prompt',
    { description: 'Asks for its context' },
    (context) =>
      missing(context, CONTEXT) ?? { messages: [{ role: 'user', content: text(JSON.stringify(context.mcpReq.inputResponses)) }] },
  );
}
