// Sets a motto, hears of it and reads it, with nothing but what scripts/views.py has written.

import * as outcry from "./src/index.ts";

const [node = "", address = "", secret = ""] = process.argv.slice(2);
const api = new outcry.Api([node]);
const network = await outcry.Network.open(api);
const trader = await outcry.Trader.connect(api, network, address, outcry.unhex(secret));

const heard = await new Promise<string>((resolve) => {
  const topic = { channel: "account", account: address } as const;
  new outcry.Stream(api).subscribe<outcry.AccountUpdate>(topic, (update, isSnapshot) => {
    if (isSnapshot) trader.submit([outcry.encoders.setMotto("Diversify")]);
    else for (const { text } of outcry.eventsOf(update.events, "motto_set")) resolve(text);
  });
});
const { text: read } = await outcry.queries.mottos.motto(api, { address });
console.log(JSON.stringify({ heard, read }));
process.exit();
