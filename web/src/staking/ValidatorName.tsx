// How lists name a validator, with what its delegators should know.

import type { ValidatorStakeView } from "@outcry/protocol";
import { explorerLink } from "../network/links.tsx";
import { Written } from "../ui/Written.tsx";
import { warningsAbout } from "./terms.ts";

export function ValidatorName({ validator }: { validator: ValidatorStakeView }) {
  return (
    <>
      <a href={explorerLink("validator", validator.operator)}>
        <Written text={validator.name} />
      </a>
      <Warnings validator={validator} />
    </>
  );
}

export function Warnings({ validator }: { validator: ValidatorStakeView }) {
  const text = warningsAbout(validator).join(" ");
  return text ? <p class="warning staking-note">{text}</p> : null;
}
