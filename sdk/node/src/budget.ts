const successesPerRetry = 10;
const retriesPerSecond = 10;
const maxSavedRetries = 100;

/** Bounds the retries of all calls after OVERLOADED, which add to the load. Successes and time earn retries. */
export class RetryBudget {
  private saved = maxSavedRetries;
  private countedAt = performance.now();

  succeeded(): void {
    this.saved += 1 / successesPerRetry;
  }

  /** Reports whether one retry may be made now. */
  spend(): boolean {
    const now = performance.now();
    this.saved = Math.min(this.saved + ((now - this.countedAt) / 1000) * retriesPerSecond, maxSavedRetries);
    this.countedAt = now;
    if (this.saved < 1) return false;
    this.saved--;
    return true;
  }
}
