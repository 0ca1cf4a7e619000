// The routes behind `useChat<ChatMessage>({ id, messages, resume: true })`.
// Check the user's login before each, and derive the group from that login.
import { createUIMessageStream, createUIMessageStreamResponse, type UIMessage, type UIMessageStreamWriter } from 'ai';
import type { JobQuestion, Room, SubmittedJob, TurnInfo } from 'unibus';

/** A reply ends with the part `data-question`, which has the open question or null. Show it only in the last message. */
export type ChatMessage = UIMessage<unknown, { question: Pick<JobQuestion, 'id' | 'text' | 'choices'> | null }>;
type Writer = UIMessageStreamWriter<ChatMessage>;

const SERVICE = 'support';

export function webChat(queue: Room, group: string) {
  const conversation = queue.conversation(group, SERVICE);

  async function openJobs() {
    const jobs = await queue.jobs({ group, phases: ['waiting', 'running', 'delayed'] });
    return jobs.filter((job) => job.service === SERVICE);
  }

  return {
    /** Gives the messages with which the page starts. */
    async messages(): Promise<ChatMessage[]> {
      const open = await openJobs();
      const turns = await conversation.turns();
      const messages = turns.flatMap((turn) => exchange(turn.job, turn.input, replyOf(turn)));
      for (const job of open) {
        const hasBegun = turns.some((turn) => turn.job === job.id);
        if (!hasBegun) messages.push(...exchange(job.id, (await job.content()).text, ''));
      }
      return messages;
    },

    /** POST /api/chat sends the last message. The earlier ones come from the queue, and not from the browser. */
    async send(request: Request): Promise<Response> {
      const { messages } = (await request.json()) as { messages: ChatMessage[] };
      const message = messages.at(-1);
      const text = message?.parts.find((part) => part.type === 'text')?.text;
      if (!message || !text) return new Response('Send a text.', { status: 400 });

      const earlier = await openJobs();
      const job = await queue.submit(SERVICE, text, { group, key: `${group}/${message.id}` });
      return respond(job.id, (writer) => follow(job, job.duplicate ? [] : earlier, writer, request.signal));
    },

    /** GET /api/chat/:id/stream continues the last reply, which may have ended while the page loaded. */
    async resume(request: Request): Promise<Response> {
      const open = await openJobs();
      const job = open.at(-1);
      if (job) return respond(job.id, (writer) => follow(job, open.slice(0, -1), writer, request.signal));

      const turn = (await conversation.turns()).at(-1);
      return turn ? respond(turn.job, (writer) => addText(writer, replyOf(turn))) : new Response(null, { status: 204 });
    },

    /** POST /api/chat/:id/answer takes a question's id and a choice. The server signs it, so check that this user may approve. */
    async answer(request: Request): Promise<Response> {
      const { question, choice } = (await request.json()) as { question: string; choice: string };
      const [job] = await openJobs();
      const asked = await job?.question();
      if (!job || !asked || asked.id !== question) return new Response('The question is closed.', { status: 409 });

      await job.answer(choice, { question });
      return new Response(null, { status: 204 });
    },

    /** POST /api/chat/:id/stop stops the agent. The `stop` of `useChat` only stops listening. */
    async stop(): Promise<Response> {
      for (const job of (await openJobs()).reverse()) await job.cancel();
      return new Response(null, { status: 204 });
    },
  };
}

/** Writes the text of a job as it comes, and its question whenever the text pauses. */
async function follow(job: SubmittedJob, earlier: SubmittedJob[], writer: Writer, signal: AbortSignal) {
  await stopAsking(earlier);
  const output = job.output({ signal });
  try {
    for (;;) {
      const next = await output.next({ timeoutMs: 1000 });
      if (next?.done) break;
      if (next) {
        if (next.value.restarted) clearText(writer);
        addText(writer, next.value.text);
        showQuestion(writer, undefined);
      } else {
        await stopAsking(earlier);
        showQuestion(writer, await job.question());
      }
    }
  } finally {
    output.close();
    showQuestion(writer, undefined);
  }
  if ((await job.info()).phase === 'failed') writer.write({ type: 'error', errorText: 'The agent has failed.' });
}

/** A new message would wait behind an open question. The model learns that the turn was stopped, and can ask again. */
async function stopAsking(jobs: SubmittedJob[]) {
  for (const job of jobs) {
    if (await job.question()) await job.cancel();
  }
}

function replyOf(turn: TurnInfo) {
  return turn.state === 'interrupted' ? `${turn.text} (Interrupted)`.trim() : turn.text;
}

// The rest writes the formats of the AI SDK.

function exchange(jobId: string, input: string, reply: string): ChatMessage[] {
  return [
    { id: `to-${jobId}`, role: 'user', parts: [{ type: 'text', text: input }] },
    { id: jobId, role: 'assistant', parts: [{ type: 'text', text: reply }] },
  ];
}

function respond(jobId: string, writeReply: (writer: Writer) => unknown): Response {
  const stream = createUIMessageStream<ChatMessage>({
    async execute({ writer }) {
      writer.write({ type: 'start', messageId: jobId });
      clearText(writer);
      await writeReply(writer);
      writer.write({ type: 'text-end', id: 'text' });
      writer.write({ type: 'finish' });
    },
  });
  return createUIMessageStreamResponse({ stream });
}

function clearText(writer: Writer) {
  writer.write({ type: 'reset-step' });
  writer.write({ type: 'text-start', id: 'text' });
}

function addText(writer: Writer, delta: string) {
  writer.write({ type: 'text-delta', id: 'text', delta });
}

function showQuestion(writer: Writer, question: JobQuestion | undefined) {
  const data = question ? { id: question.id, text: question.text, choices: question.choices } : null;
  writer.write({ type: 'data-question', id: 'question', data });
}
