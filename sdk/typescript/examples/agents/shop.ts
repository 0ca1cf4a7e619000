// These two stand for your database and your bank.

export async function readOrder(order: number) {
  return `Order ${order} is a lamp for 48 EUR.`;
}

export async function payBack(order: number, amount: number, key: string) {
  console.log(`Paid ${amount.toFixed(2)} EUR for order ${order}, with the key ${key}`);
  return 'Refunded.';
}
