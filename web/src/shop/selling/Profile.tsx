// The form for what an owner says of itself.

import { encoders, queries } from "@outcry/protocol";
import { getFile } from "@outcry/protocol/chat";
import * as shop from "@outcry/protocol/shop";
import { useState } from "preact/hooks";
import { Problem, useAttempt } from "../../account/attempt.tsx";
import { api } from "../../app/connection.ts";
import { notify } from "../../app/notices.ts";
import { Loaded, useLoaded } from "../../ui/loading.tsx";
import { Card } from "../../ui/Report.tsx";
import { shopLink } from "../links.ts";
import { send, store } from "../sending.ts";
import { Entry, FilePicker, Preview, Remove, Shortfall } from "./controls.tsx";
import { cleanPicture, PICTURE_TYPES } from "./pictures.ts";
import { money, type Tariff } from "./tariff.ts";
import { t } from "./texts.ts";

interface Props {
  seller: string;
  tariff: Tariff;
}

export function Profile(props: Props) {
  const found = useLoaded(() => readOwn(props.seller), []);
  return (
    <div class="selling-narrow">
      <Card
        title={t("selling.profile")}
        beside={<a href={shopLink("member", props.seller)}>{t("selling.profile.view")}</a>}
      >
        <Loaded from={found}>{(old) => <Form old={old} onDone={found.again} {...props} />}</Loaded>
      </Card>
    </div>
  );
}

async function readOwn(address: string) {
  const { profile } = await queries.marketplace.member(api, { address });
  const content = profile ? await getFile(api, profile) : shop.packBundle({}).content;
  const { document: found, body } = await shop.unpackBundle(content);
  const document = shop.readProfile(found);
  const [picture] = shop.splitFiles(body, document.picture ? [document.picture] : []);
  return { isPublished: Boolean(profile), document, picture, rest: body.slice(picture?.size) };
}

interface FormProps extends Props {
  old: Awaited<ReturnType<typeof readOwn>>;
  onDone: () => void;
}

function Form({ old, tariff, onDone }: FormProps) {
  const { isBusy, problem, run } = useAttempt();
  const [about, setAbout] = useState(old.document.about);
  const [location, setLocation] = useState(old.document.location);
  const [picture, setPicture] = useState(old.picture);
  const choose = ([file]: File[]) =>
    file && run(async () => setPicture(await cleanPicture(file, "avatar")));
  const set = async (bundle: shop.FileToLease | null) => {
    await send([encoders.setProfile(bundle)]);
    notify(t(bundle ? "selling.profile.saved" : "selling.profile.removed"));
    onDone();
  };
  const save = async () => {
    const document = { ...old.document, about, location };
    if (picture !== old.picture)
      document.picture = picture ? await shop.describeFile(picture) : null;
    await set(await store(shop.packBundle(document, [picture ?? new Blob(), old.rest]).content));
  };
  return (
    <fieldset class="stack" disabled={isBusy}>
      <div class="row">
        {picture && <Preview file={picture} label={t("selling.profile.picture")} />}
        <FilePicker label={t("selling.profile.choose")} accept={PICTURE_TYPES} onFiles={choose} />
        {picture && (
          <Remove label={t("selling.profile.noPicture")} onClick={() => setPicture(undefined)} />
        )}
      </div>
      <Entry
        label={t("selling.profile.about")}
        rows={5}
        maxLength={shop.REMARK_CHARS_MAX}
        value={about}
        onValue={setAbout}
      />
      <Entry label={t("selling.profile.location")} value={location} onValue={setLocation} />
      <p class="report-note">
        {t("selling.profile.note", { bond: money(tariff.listing_bond, tariff.stake) })}
      </p>
      {!old.isPublished && <Shortfall units={BigInt(tariff.listing_bond)} tariff={tariff} />}
      <Problem text={problem} />
      <div class="row">
        <button type="button" class="primary" onClick={() => run(save)}>
          {t("selling.profile.save")}
        </button>
        {old.isPublished && (
          <button type="button" onClick={() => run(() => set(null))}>
            {t("selling.profile.remove")}
          </button>
        )}
      </div>
    </fieldset>
  );
}
