// Has the owner's wallet grant or revoke the rights of a trading key, whatever a node says.

import { addressBytes } from "../actions.ts";
import type { Api } from "../api.ts";
import { authorization, authorizeMessage, SCOPE } from "../authorization.ts";
import { unhex } from "../codec.ts";
import { Courier, inDoubt } from "../courier.ts";
import type { Network } from "../network.ts";
import type { Receipt } from "../receipts.ts";
import { nullIfAbsent, Refused } from "../refused.ts";
import type { Eip1193, Grant } from "../trader.ts";
import { requireLiveRules } from "../versions.ts";
import type { AccountView, Status } from "../views.ts";
import { type ProvenAccount, type ProvenKey, provenAccount } from "./accounts.ts";

const GRANT_DAYS = 30;
const DAY_MS = 86_400_000;

/** The rights of one public `key` of one `account`; both are in hex. */
export class Granting {
  readonly #api: Api;
  readonly #network: Network;
  readonly #account: string;
  readonly #key: string;

  constructor(api: Api, network: Network, account: string, key: string) {
    this.#api = api;
    this.#network = network;
    this.#account = account;
    this.#key = key;
  }

  /** See `Trader.authorize`. */
  async authorize(wallet: Eip1193, grant: Grant): Promise<Receipt> {
    const { scope = SCOPE.trade | SCOPE.chat, days = GRANT_DAYS } = grant;
    await requireLiveRules(this.#api);
    const [network, status] = [this.#network, this.#api.get<Status>("/v1/status")];
    const [sequence, { time_ms }] = await Promise.all([this.#nextSequence(scope), status]);
    const permission = {
      chainId: network.chainId,
      network: network.idBytes,
      account: addressBytes(this.#account),
      key: unhex(this.#key),
      scope,
      expiresMs: network.boundedTime(time_ms) + Math.round(days * DAY_MS),
      sequence,
    };
    const params = [this.#account, JSON.stringify(authorizeMessage(permission))];
    const signature = await wallet.request({ method: "eth_signTypedData_v4", params });
    const wire = authorization(permission, String(signature));
    if (sequence > this.#signedSequence) network.records.put(this.#sequenceName, `${sequence}`);
    if (!scope) network.records.put(this.#revokedName, true);
    const courier = new Courier(this.#api, network.idBytes);
    const receipt = await courier.deliver(wire);
    const { state, code } = await courier.outcome(receipt.envelope);
    if (state === "rejected") {
      throw new Refused(code, "the authorization was refused at its turn", "sign it again");
    }
    if (!scope) await this.#proveRevoked(receipt.envelope);
    return receipt;
  }

  /** Whether this program has signed the key's revocation, or the account's proof shows one. */
  async isRevoked(): Promise<boolean> {
    if (this.#network.records.get(this.#revokedName, false)) return true;
    return (await this.#prove()).key?.scope === 0;
  }

  /** The key in its account's proof; null unless that has the last authorization from here. */
  async proven(): Promise<(ProvenKey & Pick<ProvenAccount, "height" | "free">) | null> {
    const { key, height, free, isCurrent } = await this.#prove();
    return key && isCurrent ? { ...key, height, free } : null;
  }

  /**
   * The one after the proven sequence. A node can hold an authorization back, so a revocation goes
   * above all that were signed here. A grant that skipped any could undo one from another machine.
   */
  async #nextSequence(scope: number): Promise<bigint> {
    const path = `/v1/accounts/${this.#account}`;
    const view = await this.#api.get<AccountView>(path).catch(nullIfAbsent);
    if (!view) throw noDeposit();
    const signed = this.#signedSequence;
    if (`${view.authorization_sequence}` === "-1" && signed < 0n) return 0n; // void if that is false
    const { sequence } = await this.#prove();
    return (scope || sequence > signed ? sequence : signed) + 1n;
  }

  async #proveRevoked(envelope: string): Promise<void> {
    const { key, isCurrent } = await this.#prove();
    if (isCurrent && !key?.scope) return;
    const next = "revoke it through another node";
    throw inDoubt("E446", "no proof shows that the key is revoked", envelope, next);
  }

  async #prove() {
    const proven = await provenAccount(this.#api, this.#network, this.#account);
    if (!proven) throw noDeposit();
    const key = proven.keys.find((one) => one.key === this.#key);
    return { ...proven, key, isCurrent: proven.sequence >= this.#signedSequence };
  }

  /** That of the account's last authorization that was signed here; -1 before the first. */
  get #signedSequence(): bigint {
    return BigInt(this.#network.records.get(this.#sequenceName, "-1"));
  }

  get #sequenceName(): string {
    return `sequence.${this.#network.id}.${this.#account}`;
  }

  get #revokedName(): string {
    return `revoked.${this.#network.id}.${this.#key}`;
  }
}

function noDeposit(): Refused {
  return new Refused("E108", "the account has had no deposit", "make a deposit first");
}
