// Keeps the schedules of a queue as the code of an app has them.
import type { Room } from '../room.js';
import type { JobSchedule } from '../types.js';
import { hasCode } from './connection.js';
import type { TaskDefinition } from './definition.js';

const [MARK, CODE] = ['scheduled-by', 'code'];

/**
 * Stores the schedules of the running tasks, and removes those that these no longer have.
 * A schedule of an unknown task may belong to another app, so it is only reported.
 */
export async function syncSchedules(
  queue: Room,
  running: readonly TaskDefinition[],
  known: ReadonlyMap<string, unknown>,
  log: (line: string) => void,
): Promise<void> {
  const ifAllowed = (name: string, change: Promise<unknown>) =>
    change.catch((error) => {
      if (hasCode(error, 'invalid-params')) error.message = `The schedule of the task '${name}' is invalid: ${error.message}`;
      if (!hasCode(error, 'job-not-yours', 'right-missing', 'queue-full')) throw error;
      log(`unibus: the schedule ${name} stays as it is, whatever the code says: ${error.message}`);
    });
  const marked = (await queue.schedules()).filter(({ tags }) => tags?.[MARK] === CODE);
  for (const { name, schedule } of running) {
    if (schedule) {
      await ifAllowed(name, queue.schedule(name, { ...schedule, tags: { ...schedule.tags, [MARK]: CODE } }));
    } else if (marked.some((each) => each.name === name && each.service === name)) {
      const tell = () => log(`unibus: removed the schedule ${name}, since its task has no cron any more`);
      await ifAllowed(name, queue.unschedule(name).then(tell));
    }
  }
  const foreign = marked.filter(({ service }) => !known.has(service));
  for (const { name } of await unserved(queue, foreign)) {
    log(
      `unibus: the schedule ${name} belongs to no task of this app, and no worker serves it. ` +
        `If its task is gone, run 'unibus job unschedule ${queue.subject} ${name}'`,
    );
  }
}

async function unserved(queue: Room, schedules: JobSchedule[]): Promise<JobSchedule[]> {
  if (schedules.length === 0) return [];
  const services = (await queue.present()).flatMap((instance) => instance.services).filter(({ takesJobs }) => takesJobs);
  return schedules.filter(({ service }) => !services.some(({ name }) => name === service));
}
