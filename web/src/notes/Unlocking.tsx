// The way to an open wallet: a warning, then a passphrase, or a key that is made or imported.

import {
  addressText,
  isAccountSecret,
  loadKernel,
  SpendingKey,
  unlockKey,
} from "@outcry/protocol/notes";
import { signal, useSignal } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { api, network } from "../app/connection.ts";
import { Command } from "../trust/Command.tsx";
import { commandLine } from "../trust/shell.ts";
import { Choice } from "../ui/Choice.tsx";
import { download } from "../ui/download.ts";
import { Field } from "../ui/Field.tsx";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import { bound, Checkbox, Form } from "./controls.tsx";
import { KEY_RECORD, keepKey, open } from "./session.ts";
import { deleteRecord, store } from "./store.ts";
import { t } from "./texts.ts";

const PASSPHRASE_CHARACTERS_MIN = 10;
const SECRET = { isSecret: true, inputMode: "text" } as const;

const isOwnCopy =
  ["127.0.0.1", "localhost", "[::1]"].includes(location.hostname) &&
  !api.nodes.some((node) => new URL(node).origin === location.origin);
const isTrusted = signal(isOwnCopy);

export function Unlocking() {
  const stored = useLoaded(async () => {
    await loadKernel();
    return (await store.get(KEY_RECORD)) ?? null;
  }, []);
  if (!isTrusted.value) return <Warning />;
  return (
    <Loaded from={stored}>
      {(locked) => (locked ? <Unlock locked={locked} onRemoved={stored.again} /> : <Setup />)}
    </Loaded>
  );
}

/** Each visit to the setup makes another key, so the file's name ends like the key's address. */
export function saveKey(key: SpendingKey): void {
  const name = `outcry-spending-key-${addressText(key.address).slice(-4)}.txt`;
  download(name, `${key.text()} \n\n${t("notes.key.file")}\n`);
}

function Warning() {
  return (
    <>
      <p class="warning" role="alert">
        {t("notes.served", { host: location.host })}
      </p>
      <p>{t("notes.served.instead")}</p>
      <Command text={commandLine(network.id, ["page", "--node", api.node])} />
      <button type="button" onClick={() => (isTrusted.value = true)}>
        {t("notes.served.accept")}
      </button>
    </>
  );
}

function Unlock({ locked, onRemoved }: { locked: Uint8Array; onRemoved: () => void }) {
  const [passphrase, isSaved] = [useSignal(""), useSignal(false)];
  const remove = async () => {
    if (!isSaved.value) throw new Error(t("notes.remove.unsaved"));
    await deleteRecord(KEY_RECORD);
    onRemoved();
  };
  return (
    <>
      <Form
        action={t("notes.unlock")}
        onSubmit={async () => open(unlockKey(locked, passphrase.value))}
      >
        <Field label={t("notes.passphrase")} {...SECRET} {...bound(passphrase)} />
      </Form>
      <details>
        <summary>{t("notes.remove.why")}</summary>
        <Form action={t("notes.remove")} onSubmit={remove}>
          <p>{t("notes.remove.about")}</p>
          <Checkbox label={t("notes.key.saved")} checked={isSaved} />
        </Form>
      </details>
    </>
  );
}

function Setup() {
  const made = useMemo(SpendingKey.create, []);
  const source = useSignal<"new" | "import">("new");
  const [text, passphrase, repeated] = [useSignal(""), useSignal(""), useSignal("")];
  const [isDownloaded, isSaved, refusals] = [useSignal(false), useSignal(false), useSignal(0)];
  const save = () => {
    saveKey(made);
    isDownloaded.value = true;
  };
  const enter = (typed: string) => {
    refusals.value = isAccountSecret(typed) ? refusals.value + 1 : 0; // each one redraws the field
    text.value = refusals.value ? "" : typed;
  };
  const finish = async () => {
    const key = source.value === "new" ? made : SpendingKey.parse(text.value);
    if (key === made && !(isDownloaded.value && isSaved.value))
      throw new Error(t("notes.setup.unsaved"));
    if (passphrase.value.length < PASSPHRASE_CHARACTERS_MIN) {
      throw new Error(t("notes.passphrase.short", { count: PASSPHRASE_CHARACTERS_MIN }));
    }
    if (passphrase.value !== repeated.value) throw new Error(t("notes.passphrase.differs"));
    await keepKey(key, passphrase.value);
  };
  const sources = (["new", "import"] as const).map((value) => ({
    value,
    label: t(`notes.setup.${value}`),
  }));
  return (
    <Form action={t("notes.setup.finish")} onSubmit={finish}>
      <Choice label={t("notes.setup.source")} options={sources} {...bound(source)} />
      <p>{t(`notes.setup.${source.value}.about`)}</p>
      {source.value === "new" ? (
        <>
          <button type="button" onClick={save}>
            {t("notes.key.save")}
          </button>
          <Checkbox label={t("notes.key.saved")} checked={isSaved} />
        </>
      ) : (
        <>
          <Command text="outcry private export-key" />
          <Field
            label={t("notes.key")}
            {...SECRET}
            value={text.value}
            onValue={enter}
            problem={refusals.value > 0 && t("notes.setup.phrase")}
          />
        </>
      )}
      <p>{t("notes.passphrase.about")}</p>
      <Field label={t("notes.passphrase")} {...SECRET} {...bound(passphrase)} />
      <Field label={t("notes.passphrase.again")} {...SECRET} {...bound(repeated)} />
    </Form>
  );
}
