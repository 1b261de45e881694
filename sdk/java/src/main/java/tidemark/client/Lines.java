package tidemark.client;

import io.grpc.Context;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Orders the calls of a client under overload. sdk/README.md has the rules and their reasons. The monitor guards all
 * lines and places. A healthy client has no line, and takes no lock.
 */
final class Lines {
  private static final int FIRST_WINDOW = 32;
  private static final double GROWTH = 0.125;
  private static final int MOST_REFUSALS = 6;
  private static final int PAUSES_NEEDED = 8;
  /** The share of an urgent call. No window is as large. */
  private static final int ALONE = 1 << 30;
  private static final double CALM_NANOS = 10e9;
  private static final long LONGEST_TURN_SECONDS = 1;
  private static final int TURNS_NEEDED = 3;

  /** Names the two lines that a call can be in. */
  record Keys(List<String> ofClass, List<String> ofConversation) {
  }

  private final Map<List<String>, Line> byKey = new ConcurrentHashMap<>();
  private final AtomicLong tickets = new AtomicLong();
  private boolean closed;

  /** Wakes all calls, which then find the client closed. */
  synchronized void close() {
    closed = true;
    byKey.values().forEach(line -> line.waiting.forEach(Place::wake));
  }

  /** Sends its calls oldest first, and at most a window of them at a time. It exists while it has members. */
  private static final class Line {
    final List<String> key;
    /** An urgent call is here also while it pauses, so that nobody passes it. */
    final TreeSet<Place> waiting = new TreeSet<>(Comparator.comparingLong(place -> place.ticket));
    int members;
    /** The sum of the members' shares. */
    long sent;
    long refused;
    TidemarkException refusal;
    double window = FIRST_WINDOW;
    long lastTurn;

    Line(List<String> key) {
      this.key = key;
    }

    void grow() {
      if (!waiting.isEmpty()) {
        window += GROWTH + 2 / window;
      }
    }

    void serve() {
      while (!waiting.isEmpty() && waiting.first().ready != null && sent + 1 <= window) {
        waiting.pollFirst().beginTurn();
      }
    }
  }

  /** The state of one call in the lines. Only the thread of the call uses the methods that are not private. */
  final class Place {
    /** The refusal of another call, if this one has had to wait. */
    TidemarkException refusal;

    private final long ticket = tickets.incrementAndGet();
    private final Supplier<Keys> keys;
    private int refusals;
    private boolean urgent;
    private Line line;
    /** It is set while the call waits for its turn. */
    private CountDownLatch ready;
    /** How much of the window the call's turn takes, or 0 without a turn. */
    private int share;
    private long since;
    private CompletableFuture<Void> expired;

    Place(Supplier<Keys> keys) {
      this.keys = keys;
    }

    /** Reports whether the next attempt may begin. Otherwise the call must end. */
    boolean awaitTurn(long deadline) throws InterruptedException {
      CountDownLatch turn = byKey.isEmpty() ? null : enter();
      if (turn == null) {
        return true;
      }
      Context.CancellationListener cancelled = context -> turn.countDown();
      Context.current().addListener(cancelled, Runnable::run);
      try {
        turn.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      } finally {
        Context.current().removeListener(cancelled);
      }
      synchronized (Lines.this) {
        if (ready == null && deadline - System.nanoTime() > TURNS_NEEDED * line.lastTurn) {
          return true;
        }
        endTurn();
        return false;
      }
    }

    /** Returns null if the call need not wait. */
    private CountDownLatch enter() {
      Keys named = keys.get();
      synchronized (Lines.this) {
        if (line == null) {
          Line found = byKey.getOrDefault(named.ofConversation(), byKey.get(named.ofClass()));
          if (found == null || (found.waiting.isEmpty() && System.nanoTime() - found.refused > CALM_NANOS)) {
            return null;
          }
          join(found);
        }
        ready = new CountDownLatch(closed ? 0 : 1);
        queue();
        if (ready != null) {
          refusal = line.refusal;
        }
        return ready;
      }
    }

    /** Follows a failed attempt. A refused call keeps its turn while it pauses. */
    void failed(TidemarkException failure, long deadline) {
      if (failure.reason() != Reason.OVERLOADED) {
        leave();
        return;
      }
      boolean narrow = "conversation".equals(failure.metadata().get("scope"));
      List<String> key = narrow ? keys.get().ofConversation() : keys.get().ofClass();
      if (line != null && !line.key.equals(key)) {
        leave();
      }
      if (++refusals == 1 && line == null) {
        return;
      }
      synchronized (Lines.this) {
        if (line == null) {
          join(byKey.computeIfAbsent(key, Line::new));
        }
        if (share > 0) {
          line.window = Math.max(line.window - 1, 1);
        }
        line.refused = System.nanoTime();
        line.refusal = failure;
        Duration part = Duration.ofNanos((deadline - line.refused) / PAUSES_NEEDED);
        urgent |= refusals >= MOST_REFUSALS || (refusals > 1 && part.compareTo(failure.retryAfter()) < 0);
        if (urgent) {
          queue();
        }
      }
    }

    void leave() {
      if (line == null) {
        return;
      }
      synchronized (Lines.this) {
        if (endTurn()) {
          line.grow();
          line.lastTurn = System.nanoTime() - since;
        }
        line.waiting.remove(this);
        if (--line.members == 0) {
          byKey.remove(line.key);
        }
        line.serve();
        line = null;
        ready = null;
      }
    }

    private void join(Line joined) {
      line = joined;
      line.members++;
    }

    private void queue() {
      endTurn();
      line.waiting.add(this);
      line.serve();
    }

    private void wake() {
      if (ready != null) {
        ready.countDown();
      }
    }

    private void beginTurn() {
      share = urgent ? ALONE : 1;
      line.sent += share;
      since = System.nanoTime();
      var timer = new CompletableFuture<Void>();
      expired = timer;
      timer.thenRun(() -> expire(timer));
      timer.completeOnTimeout(null, LONGEST_TURN_SECONDS, TimeUnit.SECONDS);
      wake();
      ready = null;
    }

    private void expire(CompletableFuture<Void> timer) {
      synchronized (Lines.this) {
        if (timer == expired && endTurn()) {
          line.grow();
          line.serve();
        }
      }
    }

    /** Reports whether the call had a turn. */
    private boolean endTurn() {
      if (share == 0) {
        return false;
      }
      expired.cancel(false);
      line.sent -= share;
      share = 0;
      return true;
    }
  }
}
