import { check } from "../validate.js";

/** Claims is the union of the names that several views and tabs want, up to a limit. */
export class Claims {
  readonly #byOwner = new Map<unknown, readonly string[]>();
  /** How many owners want each name. Each row of a long list may be one, so no call looks at them all. */
  readonly #counts = new Map<string, number>();
  readonly all = new Set<string>();

  constructor(readonly field: string, readonly limit: number, readonly unit: string) {}

  /** Throws if `set` would pass the limit. */
  check(owner: unknown, names: readonly string[]): void {
    const freed = new Set(this.of(owner).filter((name) => this.#counts.get(name) === 1));
    const added = new Set(names.filter((name) => freed.has(name) || !this.all.has(name)));
    const size = this.all.size - freed.size + added.size;
    check(size <= this.limit, this.field, `would have ${size} ${this.unit} on this device; limit is ${this.limit}`);
  }

  /** Replaces what an owner wants. */
  set(owner: unknown, names: readonly string[]): void {
    this.#count(owner, -1);
    if (names.length > 0) this.#byOwner.set(owner, [...new Set(names)]);
    else this.#byOwner.delete(owner);
    this.#count(owner, 1);
  }

  #count(owner: unknown, step: number): void {
    for (const name of this.of(owner)) {
      const count = (this.#counts.get(name) ?? 0) + step;
      this.#counts.set(name, count);
      this.all.add(name);
      if (count > 0) continue;
      this.#counts.delete(name);
      this.all.delete(name);
    }
  }

  of(owner: unknown): readonly string[] {
    return this.#byOwner.get(owner) ?? [];
  }
}
