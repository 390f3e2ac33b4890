// From an empty built-in wallet to an order that only has to be sent.

import { pause, type Token } from "@outcry/protocol";
import { directory, network } from "../../app/connection.ts";
import { isPhone } from "../../app/display.ts";
import { notify } from "../../app/notices.ts";
import { market, route } from "../../app/route.ts";
import { t } from "../../app/texts.ts";
import { levels } from "../../market/quotes.ts";
import { draft, edit, fillForm, isFormOpen } from "../../orders/draft.ts";
import { opposite } from "../../orders/order.ts";
import { askFaucet } from "../faucet.ts";
import { enableTrading, type Owner, presentOwner } from "../owner.ts";
import { address, balances, isOpened } from "../session.ts";

const FIRST_ORDER_TOKENS = 20n; // its worth in the quote token, at most
const CREDIT_MS_MAX = 120_000; // longer: the dialog offers to try again
const POLL_MS = 200;

let running: Promise<void> | undefined;

/** Do what the account lacks for trading. A dialog that is opened again joins the same work. */
export function prepare(): Promise<void> {
  running ??= run(presentOwner()).finally(() => (running = undefined));
  return running;
}

async function run(owner: Owner): Promise<void> {
  if (!isOpened.peek()) await fund(owner);
  if (address.peek() !== owner.account) return;
  const isSuggested = suggestOrder();
  await enableTrading();
  if (isSuggested && isPhone.peek() && route.peek() === "trade") isFormOpen.value = true;
  notify(t("account.builtIn.ready"));
}

/** Deposits half of each token that is traded; the rest is for trying a deposit. */
async function fund({ account, vault }: Owner): Promise<void> {
  await askFaucet(directory.peek()?.faucet ?? "", account);
  const deposited: Token[] = [];
  for (const token of tradedTokens()) {
    const units = (await vault.held(token)) / 2n;
    if (units === 0n) continue;
    await vault.deposit(token, units, await vault.allow(token, units));
    deposited.push(token);
  }
  if (deposited.length === 0) throw new Error(t("account.builtIn.noTokens"));
  const deadline = Date.now() + CREDIT_MS_MAX;
  while (address.peek() === account && !deposited.every(isCredited)) {
    if (Date.now() > deadline) throw new Error(t("account.builtIn.late"));
    await pause(POLL_MS);
  }
}

function tradedTokens(): Token[] {
  const quotes = network.markets.map(({ quote }) => quote.id);
  const bases = network.markets.flatMap((one) => (one.kind === "spot" ? [one.base.id] : []));
  const tokens = [...new Set([...quotes, ...bases])].map((id) => network.token(id) as Token);
  return tokens.filter(({ isFounding }) => isFounding); // the faucet has no others
}

function isCredited({ id }: Token): boolean {
  return balances.peek().some(({ token, free }) => token === id && BigInt(free) > 0n);
}

/** Puts a small market order into the form, if that is untouched and the book has an offer. */
function suggestOrder(): boolean {
  const { side, size, isPriceChosen } = draft.peek();
  const [best] = levels(opposite(side));
  if (size || isPriceChosen || !best) return false;
  const [price, offered] = best;
  const { grid, quote } = market.peek();
  const lots = (FIRST_ORDER_TOKENS * 10n ** BigInt(quote.decimals)) / grid.notional(price, 1);
  edit({ type: "market" });
  fillForm({ size: Math.max(1, Math.min(Number(lots), offered)) });
  return true;
}
