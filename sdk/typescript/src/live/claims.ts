import { check } from "../validate.js";

/** Claims is the union of the names that several views and tabs want, up to a limit. */
export class Claims {
  readonly #byOwner = new Map<unknown, readonly string[]>();
  /** It is replaced and never changed. */
  all: ReadonlySet<string> = new Set();

  constructor(readonly field: string, readonly limit: number, readonly unit: string) {}

  /** Throws if `set` would pass the limit. */
  check(owner: unknown, names: readonly string[]): void {
    const { size } = new Set([...new Map(this.#byOwner).set(owner, names).values()].flat());
    check(size <= this.limit, this.field, `would have ${size} ${this.unit} on this device; limit is ${this.limit}`);
  }

  /** Replaces what an owner wants. */
  set(owner: unknown, names: readonly string[]): void {
    if (names.length > 0) this.#byOwner.set(owner, names);
    else this.#byOwner.delete(owner);
    this.all = new Set([...this.#byOwner.values()].flat());
  }

  of(owner: unknown): readonly string[] {
    return this.#byOwner.get(owner) ?? [];
  }
}
