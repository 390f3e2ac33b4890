// The dialogs that the first view does without.

import { lazy } from "../../ui/lazy.tsx";

export const MarginDialog = lazy(async () => (await import("./MarginDialog.tsx")).MarginDialog);
export const ProtectDialog = lazy(async () => (await import("./ProtectDialog.tsx")).ProtectDialog);
