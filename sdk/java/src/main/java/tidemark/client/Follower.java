package tidemark.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/**
 * A stream of events that goes on from another node when its node fails, is silent, or is cut off from the leader.
 *
 * <p>It has no thread of its own: it reconnects while a caller waits in {@link #poll} or in the iterator. A slow
 * caller holds the node back. Both throw {@link TidemarkException} if no node can continue. One thread at a time may
 * take events, and any thread may close.
 *
 * @param <E> an event
 */
public abstract class Follower<E> implements Iterable<E>, AutoCloseable {
  private static final long HEARTBEAT = Duration.ofSeconds(2).toNanos();
  private static final long MOVE_CHECK = Duration.ofMillis(20).toNanos();
  private static final int PREFETCHED_RESPONSES = 2;

  /** Guards all state, also that of subclasses. */
  final Object lock = new Object();
  final Deque<E> events = new ArrayDeque<>();

  private final Nodes nodes;
  private final Backoff backoff = new Backoff();
  /** The current stream, or null. */
  private Stream<?, ?> stream;
  /** When the stream counts as silent; without a stream, when the next one is due. */
  private long due = System.nanoTime();
  /** The search for a better connection that the next stream waits for. */
  private CompletableFuture<Void> moving = CompletableFuture.completedFuture(null);
  private TidemarkException failure;
  private boolean closed;

  Follower(Nodes nodes) {
    this.nodes = nodes;
  }

  /** Calls {@link #open}, and asks for what follows the last response that was accepted. */
  abstract void resume();

  /** Returns the next event. It is empty if none has come within the timeout, or after {@link #close}. */
  public final Optional<E> poll(Duration timeout) {
    long deadline = System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
    synchronized (lock) {
      while (!closed && events.isEmpty()) {
        if (failure != null) {
          throw failure;
        }
        if (advance()) {
          continue;
        }
        long now = System.nanoTime();
        if (deadline - now <= 0) {
          break;
        }
        try {
          TimeUnit.NANOSECONDS.timedWait(lock, Math.min(deadline - now, due - now));
        } catch (InterruptedException e) {
          throw Failures.interrupted();
        }
      }
      return closed ? Optional.empty() : Optional.ofNullable(events.poll());
    }
  }

  /** Takes one step, and reports false if it has to wait. The caller holds the lock. */
  final boolean advance() {
    try {
      if (nodes.isClosed()) {
        throw Failures.closed();
      } else if (stream != null && stream.deliver()) {
        due = System.nanoTime() + HEARTBEAT + nodes.streamPatience().toNanos();
      } else if (due - System.nanoTime() > 0) {
        return false;
      } else if (stream != null) {
        throw new TidemarkException(Reason.UNREACHABLE, stream.node.address() + " sends no heartbeats");
      } else if (moving.isDone()) {
        resume();
      } else {
        due = System.nanoTime() + MOVE_CHECK;
      }
    } catch (TidemarkException e) {
      if (e.isFinal()) {
        failure = e;
      } else if (stream != null) {
        nodes.failed(stream.node, e);
        moving = nodes.moved();
      }
      leave();
      due = System.nanoTime() + backoff.next(e);
    }
    return true;
  }

  /** Opens the next stream. {@code accept} turns a response into events, and returns its node's staleness. */
  final <Q, R> ClientCall<Q, R> open(MethodDescriptor<Q, R> method, ToLongFunction<R> accept) {
    Metadata headers = nodes.headers();
    // The stream outlives any call that the current thread may be serving.
    Context previous = Context.ROOT.attach();
    try {
      var opened = new Stream<>(nodes.current(), method, accept);
      opened.call.start(opened, headers);
      opened.call.request(PREFETCHED_RESPONSES);
      stream = opened;
      due = System.nanoTime() + HEARTBEAT + nodes.streamPatience().toNanos();
      return opened.call;
    } finally {
      Context.ROOT.detach(previous);
    }
  }

  final boolean isOpen() {
    return stream != null;
  }

  private void leave() {
    if (stream != null) {
      stream.call.cancel("the client has left the stream", null);
      stream = null;
    }
  }

  /** Returns the events as they come. The iterator waits for the next one, and ends after {@link #close}. */
  @Override
  public final Iterator<E> iterator() {
    return new Iterator<>() {
      private Optional<E> ahead = Optional.empty();

      @Override
      public boolean hasNext() {
        ahead = ahead.or(() -> poll(Duration.ofNanos(Long.MAX_VALUE)));
        return ahead.isPresent();
      }

      @Override
      public E next() {
        if (!hasNext()) {
          throw new NoSuchElementException();
        }
        E event = ahead.get();
        ahead = Optional.empty();
        return event;
      }
    };
  }

  /** Ends the stream, and wakes a thread that waits for an event. */
  @Override
  public final void close() {
    synchronized (lock) {
      closed = true;
      leave();
      lock.notifyAll();
    }
  }

  /** One stream from one node. */
  private final class Stream<Q, R> extends ClientCall.Listener<R> {
    private final Nodes.Node node;
    private final ClientCall<Q, R> call;
    private final ToLongFunction<R> accept;
    private final Deque<R> responses = new ArrayDeque<>();
    private TidemarkException ended;

    Stream(Nodes.Node node, MethodDescriptor<Q, R> method, ToLongFunction<R> accept) {
      this.node = node;
      this.call = node.newCall(method, CallOptions.DEFAULT);
      this.accept = accept;
    }

    /** Accepts the next response, and reports false if there is none yet. It throws when the stream is over. */
    boolean deliver() {
      if (responses.isEmpty()) {
        if (ended != null) {
          throw ended;
        }
        return false;
      }
      TidemarkException stale = nodes.cutOff(node, accept.applyAsLong(responses.remove()));
      if (stale != null && (nodes.hasOthers() || nodes.current() != node)) {
        throw stale;
      } else if (stale != null) {
        nodes.failed(node, stale);
        nodes.moved().thenRun(() -> endIfMoved(stale));
      }
      backoff.reset();
      call.request(1);
      return true;
    }

    /** Without a better node, a stale stream stays. */
    private void endIfMoved(TidemarkException stale) {
      synchronized (lock) {
        if (ended == null && nodes.current() != node) {
          ended = stale;
          lock.notifyAll();
        }
      }
    }

    @Override
    public void onMessage(R response) {
      synchronized (lock) {
        responses.add(response);
        lock.notifyAll();
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      synchronized (lock) {
        ended = Failures.of(node.address(), status, trailers);
        lock.notifyAll();
      }
    }
  }
}
