// Makes the AI SDK's messages of a turn, and those that its conversation remembers.
import { Buffer } from 'node:buffer';
import { FORGOTTEN_FILE, fileType, shortenedResult, textOf, tooLarge } from '../attachments.js';
import type { Turn } from '../types.js';

/** A part of a message or of a tool's output, with the fields that matter here. */
interface ContentPart {
  type: string;
  text?: string;
  data?: unknown;
  mediaType?: string;
  output?: { type: string; value?: unknown };
}

export interface Message {
  role: string;
  content: string | ContentPart[];
}

export function userMessage({ job, prompt }: Turn): Message {
  const mediaType = fileType(job);
  // The reply may have put a text of its own into the prompt.
  if (!(mediaType && prompt.endsWith(textOf(job)))) return { role: 'user', content: prompt };
  const text = prompt.slice(0, -textOf(job).length);
  const file = { type: 'file', mediaType, data: Buffer.from(job.data).toString('base64') };
  return { role: 'user', content: text ? [{ type: 'text', text }, file] : [file] };
}

export function hasFiles(messages: readonly Message[]): boolean {
  return givenParts(messages).some((part) => isFile(part) || outputParts(part).some(isFile));
}

export function withoutFiles(messages: readonly Message[], note: string): Message[] {
  return changed(messages, (part) => replaceFiles(part, note));
}

/** Leaves out the files and results that would crowd out the rest of the history. */
export function remembered(messages: readonly Message[], mostBytes: number): Message[] {
  const candidates = givenParts(messages).filter((part) => isFile(part) || part.output);
  const large = tooLarge(new Map(candidates.map((part) => [part, sizeOf(part)])), sizeOf(messages), mostBytes);
  return changed(messages, (part) => (large.has(part) ? shortened(replaceFiles(part, FORGOTTEN_FILE)) : part));
}

/** Returns the parts that the user and the tools have given. */
function givenParts(messages: readonly Message[]): ContentPart[] {
  return messages.flatMap(({ role, content }) => (role === 'assistant' || typeof content === 'string' ? [] : content));
}

function changed(messages: readonly Message[], change: (part: ContentPart) => ContentPart): Message[] {
  return messages.map((message) =>
    givenParts([message]).length > 0 ? { ...message, content: givenParts([message]).map(change) } : message,
  );
}

function isFile({ type }: ContentPart): boolean {
  return /^(file|image|media)/.test(type);
}

function outputParts({ output }: ContentPart): ContentPart[] {
  return output?.type === 'content' ? (output.value as ContentPart[]) : [];
}

function replaceFiles(part: ContentPart, note: string): ContentPart {
  if (isFile(part)) return { type: 'text', text: note };
  const inner = outputParts(part);
  return inner.some(isFile) ? { ...part, output: { type: 'content', value: inner.map((each) => replaceFiles(each, note)) } } : part;
}

function shortened(part: ContentPart): ContentPart {
  if (!part.output) return part;
  const { type, value } = part.output;
  const whole =
    type === 'content'
      ? outputParts(part)
          .map(({ text }) => text ?? '')
          .join('\n')
      : value;
  const text = shortenedResult(typeof whole === 'string' ? whole : JSON.stringify(whole));
  return { ...part, output: { type: type.startsWith('error') ? 'error-text' : 'text', value: text } };
}

function sizeOf(value: unknown): number {
  return Buffer.byteLength(JSON.stringify(value));
}
