// Shows what examples/push sends. Each conversation and thread of a user has at most one notification.

/** @import { Notice } from "../../push/src/notice.js" */

const worker = /** @type {ServiceWorkerGlobalScope} */ (/** @type {unknown} */ (self));

/** Notices are shown one after the other, because each looks at what the one before has left. */
let shown = Promise.resolve();

worker.addEventListener("install", () => worker.skipWaiting());
worker.addEventListener("activate", (event) => event.waitUntil(worker.clients.claim()));

worker.addEventListener("push", (event) => {
  const next = () => show(event.data?.json());
  event.waitUntil((shown = shown.then(next, next)));
});

worker.addEventListener("notificationclick", (event) => {
  event.notification.close();
  event.waitUntil(openChat(event.notification.data));
});

/** @type {(notice: Notice) => boolean} */
const hasExpired = ({ expiresAt = Infinity }) => expiresAt <= Date.now();

/**
 * A service worker has no timers while it sleeps, so each push removes what has expired. The count that a withdrawal
 * has left may be that of replies, and ends when their threads are read.
 * @type {(other: Notice, latest: Notice) => boolean}
 */
const isObsolete = (other, latest) =>
  hasExpired(other) || (other.withdrawn && other.conversation === latest.conversation && latest.unread === 0);

/**
 * Calls showNotification for every notice: a browser may end the subscription of a site that does not.
 * @param {Notice} notice
 * @returns {Promise<void>}
 */
async function show(notice) {
  const { tag } = notice;
  const all = await worker.registration.getNotifications();
  const before = all.find((other) => other.tag === tag);
  for (const other of all) {
    if (other !== before && isObsolete(other.data, notice)) other.close();
  }
  /** @type {Notice | undefined} */
  const old = before?.data;
  const revises = !!(notice.withdrawn || notice.corrected);
  // A notice can come twice, or after a later one.
  const isNews = !old || notice.seq > old.seq || (notice.seq === old.seq && revises);
  const data = isNews ? notice : old;
  const silent = !isNews || revises;
  const options = { tag, data, body: hasExpired(data) ? "" : data.body, icon: "icon.svg", silent, renotify: !silent };
  await worker.registration.showNotification(data.title, options);
  if (hasExpired(data) || (data.withdrawn && (data.unread === 0 || data.aside))) {
    for (const done of await worker.registration.getNotifications({ tag })) done.close();
  }
  // Only an installed app has a badge. The withdrawal of an older message lowers it too.
  if (isNews || revises) await worker.navigator.setAppBadge?.(notice.badge).catch(() => {});
}

/**
 * @param {Notice} notice
 * @returns {Promise<unknown>}
 */
async function openChat({ device, conversation }) {
  const url = `${worker.registration.scope}#${new URLSearchParams({ device, conversation })}`;
  const [page] = await worker.clients.matchAll({ type: "window" });
  return page ? (await page.focus()).navigate(url) : worker.clients.openWindow(url);
}
