// Money into notes, to another wallet, and out to an account.

import { addressBytes, encoders, type Token } from "@outcry/protocol";
import { ALL, readAddress, sealShielding } from "@outcry/protocol/notes";
import { isAddress } from "@outcry/protocol/vault";
import { useSignal } from "@preact/signals";
import { wallet as accountWallet, askToConnect } from "../account/session.ts";
import { network } from "../app/connection.ts";
import { spendableUnits } from "../orders/margin/backing.ts";
import { Choice } from "../ui/Choice.tsx";
import { Field } from "../ui/Field.tsx";
import { Card, Facts } from "../ui/Report.tsx";
import { bound, Select } from "./controls.tsx";
import { byAccount, byProof, type Proposal } from "./proposals.ts";
import { ReviewedForm } from "./Review.tsx";
import { heldUnits, type Wallet } from "./session.ts";
import { t } from "./texts.ts";
import { amountText, readUnits, TOKENS } from "./wording.ts";

const KINDS = ["shield", "pay", "withdraw"] as const;
const FIRST_TOKEN = network.genesis.exchange.markets[0]?.quote ?? 0;

export function Transfers({ wallet }: { wallet: Wallet }) {
  const [kind, chosen] = [useSignal<(typeof KINDS)[number]>("shield"), useSignal(FIRST_TOKEN)];
  const [amount, payee, memo, account] = [
    useSignal(""),
    useSignal(""),
    useSignal(""),
    useSignal(""),
  ];
  const [token, isShielding] = [chosen.value, kind.value === "shield"];
  const propose = async () => {
    if (isShielding && !accountWallet.value) return void askToConnect();
    const size = readUnits(amount.value, TOKENS[token] as Token);
    if (isShielding) return shielding(wallet, token, size);
    const target =
      kind.value === "pay"
        ? ({ kind: "pay", payee: readAddress(payee.value), memo: memo.value } as const)
        : ({ kind: "withdraw", recipient: readRecipient(account.value.trim()) } as const);
    return byProof(wallet, { token, size, ...target });
  };
  const available = {
    name: t(isShielding ? "notes.inAccount" : "notes.inNotes"),
    value: amountText({
      token,
      units: isShielding ? spendableUnits(token) : heldUnits(wallet, token),
    }),
  };
  return (
    <Card title={t("notes.move")}>
      <Choice
        label={t("notes.move.how")}
        options={KINDS.map((value) => ({ value, label: t(`notes.${value}`) }))}
        {...bound(kind)}
      />
      <ReviewedForm
        key={kind.value}
        propose={propose}
        onSent={() => (amount.value = memo.value = "")}
      >
        <p class="muted">{t(`notes.${kind.value}.about`)}</p>
        <Select
          label={t("notes.token")}
          options={TOKENS.map(({ id, symbol }) => ({ value: id, label: symbol }))}
          {...bound(chosen)}
        />
        <Field
          label={t("notes.amount")}
          unit={TOKENS[token]?.symbol}
          inputMode="text"
          placeholder={t("notes.amount.orAll")}
          {...bound(amount)}
        />
        {kind.value === "pay" && (
          <>
            <Field
              label={t("notes.to")}
              inputMode="text"
              placeholder="outcry_…"
              {...bound(payee)}
            />
            <Field label={t("notes.memo")} inputMode="text" {...bound(memo)} />
          </>
        )}
        {kind.value === "withdraw" && (
          <Field label={t("notes.to")} inputMode="text" placeholder="0x…" {...bound(account)} />
        )}
        <Facts facts={[available]} />
      </ReviewedForm>
    </Card>
  );
}

function shielding(wallet: Wallet, token: number, size: bigint): Proposal {
  const rest = spendableUnits(token) - (wallet.signed.fees[token] ?? 0n);
  const amount = { token, units: size !== ALL ? size : rest > 0n ? rest : 1n };
  const action = encoders.shield(token, amount.units, ...sealShielding(wallet.holdings.key));
  const facts = [{ name: t("notes.amount"), value: amountText(amount) }];
  return byAccount(wallet, action, [amount], { kind: "shield", facts });
}

/** Only an address: for a name, the node could answer with its own account. */
function readRecipient(text: string): Uint8Array {
  if (!isAddress(text)) throw new Error(t("notes.withdraw.invalid"));
  const ownerless = ["0x0", network.vault, ...network.tokens.map(({ address }) => address)];
  if (ownerless.map(BigInt).includes(BigInt(text))) throw new Error(t("notes.withdraw.nobody"));
  return addressBytes(text);
}
