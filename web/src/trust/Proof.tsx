// The proof of an order's place: a sentence, a picture, what is checked, how to check the rest.

import { checkedReceipt, type SignedReceipt } from "@outcry/protocol";
import { type PlaceProof, powerOf, provePlace } from "@outcry/protocol/proof";
import { useEffect, useState } from "preact/hooks";
import { api, network } from "../app/connection.ts";
import { download } from "../ui/download.ts";
import { clock, shortened } from "../ui/format.ts";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import { Command } from "./Command.tsx";
import { agreeing } from "./comparisons.ts";
import type { Proven } from "./ProofButton.tsx";
import { firstOf, Race, reportOf } from "./Race.tsx";
import { commandLine } from "./shell.ts";
import { t } from "./texts.ts";

const AGAIN_MS = 1_500; // while the next blocks may still add votes and reports
const AGAIN_TIMES_MAX = 8;
const RECEIPT_FILE = "receipt.json";

export function Proof({ envelope, receipt }: Proven) {
  const loaded = useLoaded(() => provePlace(api, network, envelope), [envelope]);
  const proof = useCompleted(envelope, loaded.value);
  const signed = checkedReceipt(receipt, envelope, network.idBytes);
  return (
    <div class="stack">
      <Loaded from={{ ...loaded, value: proof }}>
        {(found) => (found ? <Place proof={found} /> : <p>{t("trust.proof.waiting")}</p>)}
      </Loaded>
      <section class="stack">
        <h3>{t("trust.receipt")}</h3>
        {signed ? (
          <ReceiptFacts receipt={signed} />
        ) : (
          <p class="muted">{t("trust.receipt.none")}</p>
        )}
      </section>
    </div>
  );
}

/** `first`, or a later proof if that of a young order lacks votes or reports. */
function useCompleted(envelope: string, first: PlaceProof | null | undefined) {
  const [later, setLater] = useState<{ proof: PlaceProof | null; times: number }>();
  const proof = later?.proof ?? first;
  const times = later?.times ?? 0;
  useEffect(() => {
    const isWhole = proof?.isCertified && proof.witnesses.every((one) => reportOf(one, proof));
    if (proof === undefined || isWhole || times >= AGAIN_TIMES_MAX) return;
    const timer = setTimeout(async () => {
      const found = await provePlace(api, network, envelope).catch(() => proof);
      setLater({ proof: found, times: times + 1 });
    }, AGAIN_MS);
    return () => clearTimeout(timer);
  }, [proof, times]);
  return proof;
}

function Place({ proof }: { proof: PlaceProof }) {
  const { height, position, envelopes, witnesses } = proof;
  const first = firstOf(proof);
  const facts = {
    height,
    place: position + 1,
    count: envelopes.length,
    reported: witnesses.filter((witness) => reportOf(witness, proof)).length,
    validators: witnesses.length,
    first: first?.name ?? "",
  };
  // Beside the block, the command explains why the order stands behind or before its neighbour.
  const pair = envelopes.slice(Math.max(0, position - 1)).slice(0, 2);
  return (
    <>
      <p class="proof-sentence">{t(first ? "trust.proof.said" : "trust.proof.unseen", facts)}</p>
      <Race proof={proof} />
      <Checked proof={proof} />
      <section class="stack">
        <h3>{t("trust.command")}</h3>
        <p class="muted">{t("trust.command.about")}</p>
        <Verify question={pair.length > 1 ? [height, "--between", ...pair] : [height]} />
      </section>
    </>
  );
}

function Checked({ proof }: { proof: PlaceProof }) {
  const { height, witnesses, isCertified, isSealed } = proof;
  const voted = powerOf(witnesses.filter(({ hasVoted }) => hasVoted));
  const percent = Math.floor((100 * voted) / powerOf(witnesses));
  return (
    <div class="proof-checks">
      <section>
        <h3>{t("trust.checked")}</h3>
        <ul class="is-checked">
          <li>{t("trust.checked.hashes", { height })}</li>
          <li>{t("trust.checked.keys")}</li>
          {firstOf(proof) && <li>{t("trust.checked.reports")}</li>}
          {isCertified && <li>{t("trust.checked.votes", { percent })}</li>}
          {isSealed && <li>{t("trust.checked.sealed")}</li>}
        </ul>
      </section>
      <section>
        <h3>{t("trust.unchecked")}</h3>
        <ul>
          {!isCertified && <li>{t("trust.unchecked.votes")}</li>}
          <li>{t("trust.unchecked.final")}</li>
          <li>{t("trust.unchecked.rule")}</li>
        </ul>
      </section>
    </div>
  );
}

function ReceiptFacts({ receipt }: { receipt: SignedReceipt }) {
  const founder = network.genesis.validators.find(({ consensus }) => consensus === receipt.node);
  const node = founder?.name ?? shortened(receipt.node);
  const save = () => download(RECEIPT_FILE, JSON.stringify(receipt, null, 2));
  return (
    <>
      <p class="muted">
        {t("trust.receipt.said", { node, time: clock(receipt.time_ms), height: receipt.height })}
      </p>
      <Verify question={["--receipt", RECEIPT_FILE]} />
      <div class="row">
        <button type="button" onClick={save}>
          {t("trust.receipt.save", { file: RECEIPT_FILE })}
        </button>
      </div>
    </>
  );
}

/** With a second node, if one is known. */
function Verify({ question }: { question: (string | number)[] }) {
  const node = agreeing.value.find((other) => other !== api.node) ?? api.node;
  return <Command text={commandLine(network.id, ["verify-order", ...question, "--node", node])} />;
}
