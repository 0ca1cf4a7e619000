import type { WorkerJob } from '../incoming.js';

export interface AgentOptions {
  /** How long a conversation is kept after its last turn; 30 days by default. With 0, the agent has no memory. */
  keepMs?: number | undefined;
  /**
   * The most bytes of JSON in a turn's history; 200,000 by default, and at most 8 MiB. With a number of your own, the history has all the
   * latest turns that fit. By default, a full history drops up to half of them at once, and so keeps its beginning for a provider's cache.
   */
  recallBytes?: number | undefined;
  /** What happens once conversations take half of the queue. By default, a new turn fails as `conversations-full`. */
  whenFull?: 'fail' | 'drop-oldest' | undefined;
}

/** Answers one message, and returns the messages that this adds to the history, with the user's first. They must be JSON. */
// biome-ignore lint/suspicious/noConfusingVoidType: a function that returns nothing has the type void
export type AgentReply<Message = unknown> = (turn: Turn<Message>) => Promise<readonly Message[] | void>;

/** Shows a piece of the model's text to those who follow the job, and keeps it once that call of the model has ended. */
export type Say = (text: string) => Promise<void>;

/** One message to an agent, and the means to answer it. After a crash or a wait, its finished calls give their stored results. */
export interface Turn<Message = unknown> {
  readonly job: WorkerJob;
  /** Names the conversation. A job without a group has no memory. */
  readonly group: string | undefined;
  /** The messages of the latest whole turns. */
  readonly history: readonly Message[];
  /** The user's message or a note on its file, after notes on the turns that the history lacks, such as a stopped one. */
  readonly prompt: string;
  /**
   * Calls the model as a step, whose value is JSON. Only one call may run at a time, and none inside another step.
   * Inside a tool, the call belongs to that tool, and its text is not shown.
   * It tries again for ten minutes after the status 408, 429 or 5xx, a lost connection or a `RetryAfterError`.
   * Throw that error if a stream ends without a finish reason.
   *
   * If you catch its error, your next call of this method stands in for the failed one, and the turn cannot go on without that.
   * So a call that may fail belongs in a `job.step` that keeps its failure.
   */
  model<T>(work: (say: Say) => T | PromiseLike<T>): Promise<T>;
  /**
   * Calls a tool as a step, and gives what the model should learn: the result as JSON holds it, or a text about its error.
   * That text has the message of a `CallError`, such as a `PermanentError`, and only the class of any other error.
   * Pass the arguments as the model wrote them. Tools may run side by side, and one that throws a `RetryAfterError` is tried again.
   * A tool may call `model` and this method in turn, and so run an agent of its own.
   */
  tool(name: string, argumentsText: string, work: () => unknown): Promise<unknown>;
}

export interface ApproveOptions {
  /** The names or endpoints of the members who may answer. By default, these are the queue's owners. */
  allow?: readonly string[] | undefined;
  /** The time after which the question counts as declined. There is none by default. */
  timeoutMs?: number | undefined;
}
