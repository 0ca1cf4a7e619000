// The tools, prompts and resources that the scenarios of both revisions ask for.
import { setTimeout as delay } from 'node:timers/promises';
import { fromJsonSchema, ResourceTemplate } from '@modelcontextprotocol/server';
import { embedded, image, PNG, result, say, strings, text, toolsOf, WAV } from './content.mjs';

const PROMPT_ARGUMENTS = strings('arg1', 'arg2');
const RESOURCE_ARGUMENT = strings('resourceUri');
const RICH_SCHEMA = fromJsonSchema(
  JSON.parse(`{
    "$schema": "https://json-schema.org/draft/2020-12/schema", "type": "object", "additionalProperties": false,
    "$defs": { "address": { "$anchor": "addressDef", "type": "object", "properties": { "city": { "type": "string" } } } },
    "properties": { "address": { "$ref": "#/$defs/address" }, "phone": { "type": "string" }, "email": { "type": "string" } },
    "allOf": [{ "anyOf": [{ "required": ["phone"] }, { "required": ["email"] }] }],
    "if": { "required": ["address"] }, "then": { "required": ["phone"] }, "else": { "required": ["email"] }
  }`),
);

export function addCommonFeatures(server) {
  addTools(toolsOf(server));
  addPrompts(server);
  addResources(server);
  server.server.setRequestHandler('completion/complete', () => ({ completion: { values: ['paris', 'park'], hasMore: false } }));
}

function addTools(tool) {
  tool('test_simple_text', () => say('This is a simple text response for testing.'));
  tool('test_image_content', () => result(image()));
  tool('test_audio_content', () => result({ type: 'audio', data: WAV, mimeType: 'audio/wav' }));
  tool('test_embedded_resource', () => result(embedded('test://embedded-resource', 'text/plain', 'This is an embedded resource content.')));
  tool('test_multiple_content_types', () =>
    result(text('Multiple content types test:'), image(), embedded('test://mixed-content-resource', 'application/json', '{"value":123}')),
  );
  tool('test_error_handling', () => ({ isError: true, ...say('This tool intentionally returns an error for testing') }));
  tool('test_tool_with_progress', async (_, { mcpReq }) => {
    const progressToken = mcpReq._meta?.progressToken;
    for (const progress of progressToken === undefined ? [] : [0, 50, 100]) {
      await mcpReq.notify({ method: 'notifications/progress', params: { progressToken, progress, total: 100 } });
      await delay(50);
    }
    return say('Done');
  });
  for (const name of ['test_tool_with_logging', 'test_logging_tool']) {
    tool(name, async (_, { mcpReq }) => {
      for (const line of ['Tool execution started', 'Tool processing data', 'Tool execution completed']) {
        await mcpReq.log('info', line);
        await delay(50);
      }
      return say('Done');
    });
  }
  tool('json_schema_2020_12_tool', (values) => say(JSON.stringify(values)), RICH_SCHEMA);
}

function addPrompts(server) {
  const prompt = (name, contents, argsSchema) =>
    server.registerPrompt(name, { description: `Serves ${name}`, argsSchema }, (values) => ({
      messages: contents(values).map((content) => ({ role: 'user', content })),
    }));
  prompt('test_simple_prompt', () => [text('This is a simple prompt for testing.')]);
  prompt('test_prompt_with_image', () => [image(), text('Please analyze the image above.')]);
  prompt(
    'test_prompt_with_arguments',
    ({ arg1, arg2 }) => [text(`Prompt with arguments: arg1='${arg1}', arg2='${arg2}'`)],
    PROMPT_ARGUMENTS,
  );
  prompt(
    'test_prompt_with_embedded_resource',
    ({ resourceUri }) => [embedded(resourceUri, 'text/plain', 'Embedded resource content for testing.'), text('Please process it.')],
    RESOURCE_ARGUMENT,
  );
}

function addResources(server) {
  const resource = (name, place, mimeType, read) =>
    server.registerResource(name, place, { description: `Serves ${name}`, mimeType }, (uri, values) => ({
      contents: [{ uri: uri.href, mimeType, ...read(values) }],
    }));
  resource('text', 'test://static-text', 'text/plain', () => ({ text: 'This is the content of the static text resource.' }));
  resource('binary', 'test://static-binary', 'image/png', () => ({ blob: PNG }));
  resource('watched', 'test://watched-resource', 'text/plain', () => ({ text: 'This never changes.' }));
  resource('template', new ResourceTemplate('test://template/{id}/data', { list: undefined }), 'application/json', ({ id }) => ({
    text: JSON.stringify({ id, templateTest: true, data: `Data for ID: ${id}` }),
  }));
}
