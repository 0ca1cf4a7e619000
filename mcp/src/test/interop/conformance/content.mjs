// The pieces that the fixture's tools, prompts and resources are made of.
import { fromJsonSchema } from '@modelcontextprotocol/server';

// Only the signatures of the two formats: no scenario decodes them further.
export const PNG = Buffer.from('89504e470d0a1a0a', 'hex').toString('base64');
export const WAV = Buffer.from('RIFF\x04\0\0\0WAVE', 'latin1').toString('base64');

export const text = (value) => ({ type: 'text', text: value });
export const image = () => ({ type: 'image', data: PNG, mimeType: 'image/png' });
export const embedded = (uri, mimeType, value) => ({ type: 'resource', resource: { uri, mimeType, text: value } });
export const result = (...content) => ({ content });
export const say = (value) => result(text(value));

/** Returns the JSON Schema of an object that has each of the names, as a value of the type. */
export function objectOf(type, ...names) {
  return { type: 'object', properties: Object.fromEntries(names.map((name) => [name, { type }])), required: names };
}

export const strings = (...names) => fromJsonSchema(objectOf('string', ...names));

export const elicitation = (message, requestedSchema) => ({ method: 'elicitation/create', params: { message, requestedSchema } });
export const sampling = (prompt) => ({
  method: 'sampling/createMessage',
  params: { messages: [{ role: 'user', content: text(prompt) }], maxTokens: 100 },
});

const NO_ARGUMENTS = fromJsonSchema({ type: 'object' });

/** Returns a function that adds a tool to the server. Its handler takes the arguments and the request's context. */
export function toolsOf(server) {
  return (name, handler, inputSchema = NO_ARGUMENTS) => server.registerTool(name, { description: `Serves ${name}`, inputSchema }, handler);
}
