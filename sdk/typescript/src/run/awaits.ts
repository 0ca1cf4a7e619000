// Tells a forgotten step from one that can have lost a race.

/** Says whether anything has waited for the value of a step. */
export type StepUse = { isAwaited: boolean };

/** Notes each wait for its value. `await` calls `then` of a promise whose class is not the built-in one. */
export class StepPromise<T> extends Promise<T> {
  static override readonly [Symbol.species] = Promise;
  readonly #use: StepUse;

  constructor(outcome: Promise<T>, use: StepUse) {
    super((resolve, reject) => outcome.then(resolve, reject));
    this.#use = use;
  }

  // biome-ignore lint/suspicious/noThenProperty: it is a promise
  override then<A = T, B = never>(
    onValue?: ((value: T) => A | PromiseLike<A>) | null,
    onError?: ((error: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    const next = super.then(onValue, onError);
    if (!onValue) return new StepPromise(next, this.#use); // the value passes through a `catch`
    this.#use.isAwaited = true;
    return next;
  }
}
