/** A queue from which any entry can be deleted. */
export class Fifo<T> {
  readonly #entries = new Set<T>();
  /** Lives as long as the set: a new iterator would step over each deleted entry again, which makes a long queue quadratic. */
  readonly #order = this.#entries.values();
  #first: T | undefined;

  get first(): T | undefined {
    if (this.#entries.size > 0) this.#first ??= this.#order.next().value;
    return this.#first;
  }

  add(entry: T): void {
    this.#entries.add(entry);
  }

  delete(entry: T): boolean {
    if (this.#first === entry) this.#first = undefined;
    return this.#entries.delete(entry);
  }
}
