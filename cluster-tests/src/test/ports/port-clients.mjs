// The script of PortClientsIT. Its arguments are the launcher, the URL of a node, and the directories of the identities and of PostgreSQL.
import { tryAgents } from './agents.mjs';
import { tryFailover } from './failover.mjs';
import { cleanUp } from './programs.mjs';

process.once('uncaughtException', (error) => {
  console.error(error);
  cleanUp().finally(() => process.exit(1));
});

for (const trial of [tryAgents, tryFailover]) {
  try {
    await trial();
  } finally {
    await cleanUp();
  }
}
