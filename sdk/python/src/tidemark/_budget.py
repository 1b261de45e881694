"""Bounds the retries of all calls after OVERLOADED, which add to the load."""

import time

_SUCCESSES_PER_RETRY = 10
_RETRIES_PER_SECOND = 10
_MAX_SAVED_RETRIES = 100.0


class RetryBudget:
    """Successes and time earn retries."""

    def __init__(self) -> None:
        self._saved = _MAX_SAVED_RETRIES
        self._counted_at = time.monotonic()

    def succeeded(self) -> None:
        self._saved += 1 / _SUCCESSES_PER_RETRY

    def spend(self) -> bool:
        """Reports whether one retry may be made now."""
        now = time.monotonic()
        self._saved = min(self._saved + (now - self._counted_at) * _RETRIES_PER_SECOND, _MAX_SAVED_RETRIES)
        self._counted_at = now
        if self._saved < 1:
            return False
        self._saved -= 1
        return True
