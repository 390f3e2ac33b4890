// Reading the queries and events that features declare, with their generated types.

import type { Api } from "./api.ts";
import type { EventFields, EventView } from "./views.ts";

type Parameters = Record<string, string | number | null | undefined>;

/** Ask for `path`, in which each name in braces stands for the parameter of that name. */
export function query<T>(api: Api, path: string, parameters: Parameters): Promise<T> {
  const rest: Record<string, string | number> = {};
  let filled = path;
  for (const [name, value] of Object.entries(parameters)) {
    if (value === null || value === undefined) continue;
    if (path.includes(`{${name}}`)) filled = filled.replace(`{${name}}`, encodeURIComponent(value));
    else rest[name] = value;
  }
  return api.get<T>(filled, rest);
}

/** The fields of an account's events of type `other` that have this name. */
export function eventsOf<Name extends keyof EventFields>(
  events: readonly EventView[],
  name: Name,
): EventFields[Name][] {
  return events.flatMap((event) =>
    event.type === "other" && event.name === name ? [event.fields as EventFields[Name]] : [],
  );
}
