// Lists, reads and deletes the conversations that agents keep in a queue.
import type { Abortable } from './types.js';
import type { Fields } from './wire.js';

type Request = <T>(method: string, params: Abortable & Fields) => Promise<T>;

export interface ConversationInfo {
  readonly group: string;
  readonly service: string;
  /** The number of its turns. */
  readonly turns: number;
  readonly bytes: number;
  readonly updatedAt: Date;
  readonly expiresAt: Date;
}

/** What is known of one call of a tool. */
export interface ToolCallInfo {
  /** The name of its step. */
  readonly key: string;
  readonly tool: string;
  /** The first 500 characters of what the model wrote. */
  readonly arguments: string;
  /** Only advances, in this order. In each state, the tool may have had effects. */
  readonly state: 'begun' | 'asking' | 'approved' | 'failed' | 'done';
  /** The number of the last text that was said before it, or 0. */
  readonly after: number;
}

/** One message to an agent, with what the agent then said and did. */
export interface TurnInfo {
  /** The id of its job. */
  readonly job: string;
  readonly service: string;
  /** Names who wrote the messages: `ai-sdk`, `langchain` or `plain`. */
  readonly format: string;
  readonly state: 'open' | 'finished' | 'interrupted';
  readonly begunAt: Date;
  readonly input: string;
  /** The texts, each with the number of its call of the model. */
  readonly said: readonly { readonly number: number; readonly text: string }[];
  /** All that the agent said, joined by blank lines. */
  readonly text: string;
  readonly calls: readonly ToolCallInfo[];
  /** The messages that a finished turn has added. */
  readonly messages?: readonly unknown[];
}

/** The turns of one group. */
export interface Conversation {
  readonly group: string;
  /** Reads the turns, oldest first within each service. */
  turns(options?: Abortable): Promise<TurnInfo[]>;
  /**
   * Deletes the turns and hides their jobs. Gives false if there were none. An open turn is cancelled, or else fails as
   * `conversation-deleted`.
   */
  delete(options?: Abortable): Promise<boolean>;
}

export type TurnNotes = Omit<TurnInfo, 'messages'>;

/** A turn whose messages are still the text of a JSON array. */
export type EncodedTurn = TurnNotes & { messages?: string | undefined };

export function decodeTurn({ messages, ...notes }: EncodedTurn): TurnInfo {
  return messages === undefined ? notes : { ...notes, messages: JSON.parse(messages) };
}

export function conversationOf(request: Request, group: string, service: string | undefined): Conversation {
  return {
    group,
    async turns(options) {
      const pages = await allPages<{ turns: EncodedTurn[] }>((after) =>
        request('conversations.turns', { ...options, group, service, after }),
      );
      return pages.flatMap(({ turns }) => turns.map(decodeTurn));
    },
    delete: async (options) => (await request<{ changed: boolean }>('conversations.delete', { ...options, group, service })).changed,
  };
}

export async function listConversations(request: Request, options: Abortable | undefined): Promise<ConversationInfo[]> {
  const pages = await allPages<{ conversations: ConversationInfo[] }>((after) => request('conversations.list', { ...options, after }));
  return pages.flatMap(({ conversations }) => conversations).sort((a, b) => b.updatedAt.getTime() - a.updatedAt.getTime());
}

async function allPages<Page>(read: (after: string | undefined) => Promise<Page & { next?: string }>): Promise<Page[]> {
  const pages: (Page & { next?: string })[] = [];
  do pages.push(await read(pages.at(-1)?.next));
  while (pages.at(-1)?.next);
  return pages;
}
