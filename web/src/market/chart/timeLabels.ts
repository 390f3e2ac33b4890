// The times on the chart. They are local, but a daily candle is a day of UTC and has its date.

import { TickMarkType, type Time } from "lightweight-charts";
import type { Interval } from "./candles.ts";

export function timeLabels(interval: Interval) {
  const isDaily = interval === "1d";
  const writer = (options: Intl.DateTimeFormatOptions) => {
    let format: Intl.DateTimeFormat | undefined; // takes milliseconds to make, so only if needed
    return (time: Time) => {
      const zone = isDaily && { timeZone: "UTC" };
      format ??= new Intl.DateTimeFormat(undefined, { hourCycle: "h23", ...options, ...zone });
      return format.format(Number(time) * 1_000);
    };
  };
  const day = writer({ month: "short", day: "numeric" });
  const clock = writer({ timeStyle: "short" });
  const ticks = {
    [TickMarkType.Year]: isDaily ? writer({ year: "numeric" }) : day,
    [TickMarkType.Month]: isDaily ? writer({ month: "short" }) : day,
    [TickMarkType.DayOfMonth]: day,
    [TickMarkType.Time]: clock,
    [TickMarkType.TimeWithSeconds]: clock,
  };
  return {
    timeFormatter: writer({ dateStyle: "medium", ...(!isDaily && { timeStyle: "short" }) }),
    tickMarkFormatter: (time: Time, type: TickMarkType) => ticks[type](time),
  };
}
