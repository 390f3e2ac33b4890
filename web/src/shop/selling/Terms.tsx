// The network's terms, which a seller reads before the first listing and after each change.

import { queries } from "@outcry/protocol";
import type { ComponentChildren } from "preact";
import { address } from "../../account/session.ts";
import { api, network } from "../../app/connection.ts";
import { remembered } from "../../app/remembered.ts";
import { Loaded, useLoaded } from "../../ui/loading.tsx";
import { Card } from "../../ui/Report.tsx";
import { Written } from "../../ui/Written.tsx";
import { t } from "./texts.ts";

const accepted = remembered("shop.terms", "", (found) => typeof found === "string");

export function AfterTerms({ children }: { children: ComponentChildren }) {
  return (
    <Loaded from={useLoaded(() => queries.moderation.terms(api), [])}>
      {({ text, revision }) => {
        const present = `${network.id} ${address.value} ${revision}`;
        if (accepted.value === present) return children;
        return (
          <div class="selling-narrow">
            <Card title={t("selling.terms")}>
              <Written text={text} />
              <button type="button" class="primary" onClick={() => (accepted.value = present)}>
                {t("selling.terms.accept")}
              </button>
            </Card>
          </div>
        );
      }}
    </Loaded>
  );
}
