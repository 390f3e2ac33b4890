// The connected account's tickets in the queues of funds.

import { encoders, type QueueTicketView, queries } from "@outcry/protocol";
import type { Fund } from "@outcry/protocol/notes";
import { Problem, useAttempt } from "../account/attempt.tsx";
import { address, askToConnect, trader } from "../account/session.ts";
import { api } from "../app/connection.ts";
import { sumText } from "../liquidity/wording.ts";
import { carryOut } from "../orders/sending.ts";
import { moment } from "../ui/format.ts";
import { Loaded, useLoaded } from "../ui/loading.tsx";
import { Card } from "../ui/Report.tsx";
import { type Column, Table } from "../ui/Table.tsx";
import { t } from "./texts.ts";
import { amountText } from "./wording.ts";

const REFRESH_MS = 2_000;

export function Tickets({ funds }: { funds: Fund[] }) {
  const [account, { problem, run }] = [address.value, useAttempt()];
  const load = async () =>
    account ? (await queries.funds.tickets(api, { address: account })).tickets : [];
  const tickets = useLoaded(load, [account], { everyMs: REFRESH_MS });
  const cancel = async ({ ticket }: QueueTicketView) => {
    if (!account || !trader.value) return askToConnect();
    await carryOut([encoders.cancelTicket(BigInt(ticket))], account);
    tickets.again();
  };
  const offer = (ticket: QueueTicketView) => {
    const fund = funds.find((one) => one.fund === ticket.fund);
    return (
      <>
        {fund &&
          sumText([
            [fund.base, ticket.base],
            [fund.quote, ticket.quote],
          ])}
        {!ticket.covers_cost && <div class="warning">{t("notes.tickets.short")}</div>}
      </>
    );
  };
  const columns: Column<QueueTicketView>[] = [
    {
      title: t("notes.funds.size"),
      cell: ({ fund, shares }) => amountText({ token: Number(fund), units: BigInt(shares) }),
    },
    { title: t("notes.funds.most"), cell: offer },
    {
      title: t("notes.funds.level"),
      cell: ({ level }) => t("notes.funds.level.option", { level }),
    },
    { title: t("notes.tickets.ends"), cell: ({ until_ms }) => moment(Number(until_ms)) },
    {
      title: t("notes.tickets.cancel"),
      kind: "buttons",
      cell: (ticket) => (
        <button type="button" onClick={() => run(() => cancel(ticket))}>
          {t("notes.tickets.cancel")}
        </button>
      ),
    },
  ];
  return (
    <Card title={t("notes.tickets")} columns={2}>
      <Loaded from={tickets}>
        {(rows) => (
          <Table
            label={t("notes.tickets")}
            columns={columns}
            rows={rows}
            keyOf={({ ticket }) => ticket}
            empty={t("notes.tickets.none")}
            stacks
          />
        )}
      </Loaded>
      <Problem text={problem} />
    </Card>
  );
}
