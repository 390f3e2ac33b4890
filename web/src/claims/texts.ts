// The words of this area, which are loaded with it.

import { withTexts } from "../app/texts.ts";
import own from "./texts.json" with { type: "json" };

export const { t } = withTexts(own);
