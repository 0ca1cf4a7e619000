import { App } from 'unibus';

export const app = new App('shop.jobs');

export const email = app.task('email', { retryFor: '24h', tenant: 'customer' }, async (args: { customer: number; to: string }) => {
  return `sent to ${args.to}`;
});
