// Keeps the shop's views current.

/** For `useLoaded`: read anew after each action and event of the account, and now and then. */
export const REFRESH = { everyMs: 10_000, refreshers: new Set<() => Promise<void>>() };

export function refreshAll(): Promise<unknown> {
  return Promise.all([...REFRESH.refreshers].map((refresh) => refresh()));
}
