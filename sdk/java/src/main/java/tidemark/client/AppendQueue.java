package tidemark.client;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import tidemark.api.AppendRequest;
import tidemark.api.FramedAppend;

/**
 * The appends of a client that have no outcome yet, in the order of their calls. The monitor of the queue guards its
 * state, and that of the {@link AppendStream} that sends it.
 */
final class AppendQueue {
  static final ThreadFactory DAEMONS = Thread.ofPlatform().name("tidemark-appends").daemon().factory();
  private static final int MAX_BYTES = 32 << 20;
  /** An append counts as at least this much, so that at most 4,096 are in flight. */
  private static final int MIN_COST = MAX_BYTES / 4096;

  /** One append. */
  static final class Pending {
    final AppendRequest request;
    final FramedAppend framed;
    final CompletableFuture<Appended> future = new CompletableFuture<>();
    /** How many streams may have carried it to a node that applies it. While it is 0, it is certainly not applied. */
    int streams;

    /** For a caller that blocks. It must not wait behind callbacks, which may need a lock that it holds. */
    private final CountDownLatch done = new CountDownLatch(1);
    private Future<?> timer;
    private Appended result;
    private TidemarkException failure;

    Pending(AppendRequest request) {
      this.request = request;
      this.framed = Drafts.framed(request);
    }

    private boolean hasEnded() {
      return done.getCount() == 0;
    }

    private int cost() {
      return Math.max(framed.getSerializedSize(), MIN_COST);
    }
  }

  /** The appends that the current stream has not sent. */
  final Deque<Pending> unsent = new ArrayDeque<>();
  /** The appends that it has sent and the node has not answered, by tag. Their callers may have given up. */
  final SequencedMap<Long, Pending> owed = new LinkedHashMap<>();
  final Backoff backoff = new Backoff();

  private final Semaphore room = new Semaphore(MAX_BYTES, true);
  private final ScheduledThreadPoolExecutor timers = new ScheduledThreadPoolExecutor(1, DAEMONS);
  /** Completes futures. Their callbacks may block, which must hold up neither the network nor the timers. */
  private final ExecutorService callbacks = Executors.newCachedThreadPool(DAEMONS);
  private List<Pending> unannounced = new ArrayList<>();
  private int open;
  private boolean closing;
  private boolean closed;

  AppendQueue() {
    timers.setRemoveOnCancelPolicy(true);
  }

  /** Waits for room, and adds the append. It throws if the append is not queued. */
  Pending add(AppendRequest request, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    Pending pending = new Pending(Drafts.withId(request));
    boolean admitted;
    try {
      admitted = room.tryAcquire(pending.cost(), timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      throw Failures.interrupted();
    }
    synchronized (this) {
      if (!admitted) {
        throw backoff.timedOut();
      }
      if (closing) {
        room.release(pending.cost());
        throw Failures.closed();
      }
      pending.timer = timers.schedule(() -> expire(pending), deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      open++;
      unsent.add(pending);
      if (unsent.size() == 1) {
        notifyAll();
      }
    }
    return pending;
  }

  /** Waits for the outcome of an append. */
  Appended await(Pending pending) {
    try {
      pending.done.await();
    } catch (InterruptedException e) {
      giveUp(pending, Failures.interrupted());
    }
    if (pending.failure != null) {
      throw pending.failure.withCallersStack();
    }
    return pending.result;
  }

  private synchronized void expire(Pending pending) {
    giveUp(pending, backoff.timedOut());
  }

  private synchronized void giveUp(Pending pending, TidemarkException failure) {
    unsent.remove(pending);
    fail(pending, failure);
    announce();
  }

  // The callers of the next four methods hold the monitor.

  void succeed(Pending pending, Appended result) {
    end(pending, result, null);
  }

  void fail(Pending pending, TidemarkException failure) {
    end(pending, null, Failures.ofWrite(pending.request, failure, pending.streams > 0));
  }

  private void end(Pending pending, Appended result, TidemarkException failure) {
    if (pending.hasEnded()) {
      return;
    }
    pending.result = result;
    pending.failure = failure;
    pending.done.countDown();
    pending.timer.cancel(false);
    room.release(pending.cost());
    unannounced.add(pending);
    if (--open == 0 && closing) {
      notifyAll();
    }
  }

  /** Completes the futures of the appends that have ended. */
  void announce() {
    if (unannounced.isEmpty()) {
      return;
    }
    List<Pending> ended = unannounced;
    unannounced = new ArrayList<>();
    callbacks.execute(() -> {
      for (Pending pending : ended) {
        if (pending.failure == null) {
          pending.future.complete(pending.result);
        } else {
          pending.future.completeExceptionally(pending.failure);
        }
      }
    });
  }

  /** Puts what a stream has left unanswered in front of the unsent appends. {@code refused}: none was applied. */
  synchronized void takeBack(boolean refused) {
    for (Pending pending : owed.sequencedValues().reversed()) {
      if (refused) {
        pending.streams--;
      }
      if (!pending.hasEnded()) {
        unsent.addFirst(pending);
      }
    }
    owed.clear();
  }

  synchronized void failAll(TidemarkException failure) {
    takeBack(false);
    unsent.forEach(pending -> fail(pending, failure));
    unsent.clear();
    announce();
  }

  /** Waits for the given time, and then for an append. It reports false when the queue is closed. */
  synchronized boolean awaitWork(long pauseNanos) throws InterruptedException {
    long end = System.nanoTime() + pauseNanos;
    while (!closed && end - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
    }
    while (!closed && unsent.isEmpty()) {
      backoff.reset();
      wait();
    }
    return !closed;
  }

  synchronized boolean isClosed() {
    return closed;
  }

  /** Refuses new appends, waits for the others up to the timeout, and fails the rest. */
  synchronized void close(Duration timeout) {
    closing = true;
    long end = System.nanoTime() + timeout.toNanos();
    try {
      while (open > 0 && end - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    closed = true;
    failAll(Failures.closed());
    notifyAll();
    timers.shutdownNow();
    callbacks.shutdown();
  }
}
