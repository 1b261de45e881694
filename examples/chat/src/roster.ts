import type { Credentials } from "./backend.js";

/** Seat is a device that is signed in. All tabs of the browser show the same ones. */
export interface Seat {
  user: string;
  /** Its kind and a random part, such as "phone-1f3a". */
  device: string;
  /** Without them, the device signs in again. */
  credentials?: Credentials;
  /** Its network is switched off. */
  cut?: boolean;
  /** It gets notifications while no page is open. */
  push?: boolean;
}

const key = "chat.devices";
const kinds = ["laptop", "phone", "tablet"];
let observer = () => {};

/** Returns the devices in the order in which they were added. */
export const seats = (): Seat[] => JSON.parse(localStorage.getItem(key) ?? "[]");

/** Calls a function now, and after each change in any tab. */
export function observeSeats(changed: () => void): void {
  observer = changed;
  addEventListener("storage", (event) => (event.key ?? key) === key && changed());
  changed();
}

function save(all: Seat[]): void {
  localStorage.setItem(key, JSON.stringify(all));
  observer();
}

/** Returns the name for the next device. */
export const nextDevice = () => `${kinds[seats().length % kinds.length]}-${crypto.randomUUID().slice(0, 8)}`;

/** Adds a device, or replaces the one of its name. */
export function putSeat(seat: Seat): void {
  const all = seats();
  const index = all.findIndex((other) => other.device === seat.device);
  save(index < 0 ? [...all, seat] : all.with(index, seat));
}

/** Forgets a device. */
export const removeSeat = (device: string) => save(seats().filter((seat) => seat.device !== device));

/** Switches the network of a device off or on. */
export const setCut = (device: string, cut: boolean) =>
  save(seats().map((seat) => (seat.device === device ? { ...seat, cut } : seat)));

/** Reports whether the network of a device is switched off. */
export const isCut = (device: string): boolean => seats().some((seat) => seat.device === device && seat.cut);
