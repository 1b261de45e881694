package tidemark.client;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The items of a listing. An iterator fetches a page when it needs one, and throws {@link TidemarkException} if that
 * fails; it can be used further then. Each page shows at least as much as the one before it, and has its own timeout.
 */
public final class Pages<T> implements Iterable<T> {
  /** {@code next} fetches the next page, and is null on the last one. */
  record Page<T>(List<T> items, Supplier<Page<T>> next) {
  }

  private final Supplier<Page<T>> first;

  Pages(Supplier<Page<T>> first) {
    this.first = first;
  }

  @Override
  public Iterator<T> iterator() {
    return new Iterator<>() {
      private Iterator<T> items = Collections.emptyIterator();
      private Supplier<Page<T>> following = first;

      @Override
      public boolean hasNext() {
        while (!items.hasNext() && following != null) {
          Page<T> page = following.get();
          items = page.items().iterator();
          following = page.next();
        }
        return items.hasNext();
      }

      @Override
      public T next() {
        if (!hasNext()) {
          throw new NoSuchElementException();
        }
        return items.next();
      }
    };
  }

  /** Returns the items as a lazy stream. */
  public Stream<T> stream() {
    return StreamSupport.stream(Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED), false);
  }
}
