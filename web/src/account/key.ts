// This browser's trading key, one for each network and account. The account's stream says whether
// it may trade, so `trader` also ends when the key is revoked from elsewhere.

import { hex, newSecret, SCOPE, Trader, unhex } from "@outcry/protocol";
import { computed, effect, signal } from "@preact/signals";
import { api, network } from "../app/connection.ts";
import { notifyError } from "../app/notices.ts";
import { remembered } from "../app/remembered.ts";
import { address, grants, isContract, isOpened, trader, wallet } from "./session.ts";

export const KEY_DAYS = 30;

const RENEWAL_MS = 3 * 86_400_000; // so long before its end, the page offers to renew the key
const TIMER_MS_MAX = 3_600_000;

/** The holder of the key, whether it is authorized or not. */
const holder = signal<Trader | null>(null);
const lookedMs = signal(Date.now());

/** Whether a stored key is still being read. */
const isLoading = signal(false);

/** When the key ends or has ended; null if it is not authorized. */
export const expiresMs = computed(() => {
  const grant = holder.value && grants.value.get(hex(holder.value.key));
  return grant && grant.scope & SCOPE.trade ? grant.expires_ms : null;
});

/** Whether a signature is all that the connected account lacks for trading. */
export const lacksKey = computed(
  () =>
    wallet.value !== null &&
    isOpened.value === true &&
    !trader.value &&
    !isLoading.value &&
    !isContract.value,
);

export const isEnding = computed(
  () => expiresMs.value !== null && expiresMs.value - lookedMs.value < RENEWAL_MS,
);

/** The holder of the account's key, which is made if there is none. */
export async function keyHolder(account: string): Promise<Trader> {
  const secret = secretOf(account);
  const held = holder.peek();
  if (held && held.account === account) return held;
  if (!secret.peek()) secret.value = hex(newSecret());
  const made = await Trader.connect(api, network, account, unhex(secret.peek()));
  if (address.peek() === account && wallet.peek()) holder.value = made;
  return made;
}

export function hasKey(account: string): boolean {
  return secretOf(account).peek() !== "";
}

export function forgetKey(account: string): void {
  secretOf(account).value = "";
  if (holder.peek()?.account === account) holder.value = null;
}

export function isSecret(found: unknown): boolean {
  return typeof found === "string" && /^0x[0-9a-f]{64}$/.test(found);
}

/** Read anew each time, since another tab may have made or forgotten it. */
function secretOf(account: string) {
  return remembered(`key.${network.id}.${account}`, "", isSecret);
}

function load(): void {
  const account = wallet.value && address.value;
  holder.value = null;
  if (!account || !hasKey(account)) return;
  isLoading.value = true;
  keyHolder(account)
    .catch(notifyError)
    .finally(() => (isLoading.value = false));
}

effect(load);

addEventListener("storage", ({ key }) => {
  if (key?.endsWith(`key.${network.id}.${address.value}`)) load();
});

effect(() => {
  const leftMs = (expiresMs.value ?? 0) - Math.max(lookedMs.value, Date.now());
  trader.value = leftMs > 0 ? holder.value : null;
  if (leftMs <= 0) return;
  const timer = setTimeout(() => (lookedMs.value = Date.now()), Math.min(leftMs, TIMER_MS_MAX));
  return () => clearTimeout(timer);
});
