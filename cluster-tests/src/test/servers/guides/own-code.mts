// What the examples of the guide to tasks leave to their reader.
export const mailer = { send: async (to: string) => `sent to ${to}` };
export const bank = { charge: async (order: number, _key: string) => `payment ${order}`, refund: async (_payment: string) => {} };
export const search = { index: async (_product: number) => {} };
export const store = {
  notify: async (url: string) => Number(url),
  export: async (_customer: number) => {},
  report: async (_until: Date | undefined) => {},
  ship: async (_order: number) => 'shipped',
  insert: async (rows: string[]) => rows.length,
};
