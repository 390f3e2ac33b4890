// The words of the dialogs that are loaded on demand.

import { withTexts } from "../app/texts.ts";
import own from "./texts.json" with { type: "json" };

export const { t, hasText } = withTexts(own);
