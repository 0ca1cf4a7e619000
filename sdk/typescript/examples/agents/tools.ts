import { tool } from 'ai';
import { approve, idempotencyKey } from 'unibus/agents';
import { z } from 'zod';
import { payBack, readOrder } from './shop.ts';

export const lookup = tool({
  description: 'Reads an order.',
  inputSchema: z.object({ order: z.int() }),
  execute: ({ order }) => readOrder(order),
});

export const refund = tool({
  description: 'Pays euros back.',
  inputSchema: z.object({ order: z.int(), amount: z.number() }),
  async execute({ order, amount }) {
    await approve(`Refund **${amount.toFixed(2)} EUR** for order ${order}?`);
    return await payBack(order, amount, idempotencyKey());
  },
});
