// The six sections of the page, and the pages of the section that is shown.

import { wallet } from "../account/session.ts";
import { ShopCount } from "./Counts.tsx";
import { linkTo, type Page, route } from "./route.ts";
import { t } from "./texts.ts";
import "./navigation.css";

/** A section opens with its first page. Its icon is a path in a square of 24. */
const SECTIONS = [
  {
    name: "trade",
    pages: ["trade", "proven"],
    icon: "M8 5v4m0 8v4M5 9h6v8H5zM17 3v3m0 7v4M14 6h6v7h-6z",
  },
  { name: "swap", pages: ["swap"], icon: "M4 8h16l-4-4M20 16H4l4 4" },
  {
    name: "earn",
    pages: ["liquidity", "funds", "loans", "outcomes", "staking", "proposals"],
    icon: "M3 18l6-6 4 4 8-9m-6 0h6v6",
  },
  { name: "portfolio", pages: ["portfolio", "private"], icon: "M3 8h18v12H3zM8 8V4h8v4M3 13h18" },
  { name: "shop", pages: ["shop"], icon: "M5 8h14l1 13H4zM9 11V6a3 3 0 0 1 6 0v5" },
  { name: "explorer", pages: ["explorer"], icon: "M16 16A7 7 0 1 0 6 6a7 7 0 0 0 10 10l5 5" },
] as const;

function sectionOf(page: Page) {
  return SECTIONS.find(({ pages }) => pages.some((own) => own === page)) ?? SECTIONS[0];
}

/** In the top bar, and on a phone at the bottom of the screen. */
export function Sections() {
  const shown = sectionOf(route.value);
  return (
    <nav class="sections" aria-label={t("app.sections")}>
      {SECTIONS.map(({ name, pages, icon }) => (
        <a key={name} href={linkTo(pages[0])} aria-current={name === shown.name}>
          <svg viewBox="0 0 24 24" aria-hidden="true">
            <path d={icon} />
          </svg>
          <span>
            {t(`app.section.${name}`)}
            {name === "shop" && wallet.value && <ShopCount />}
          </span>
        </a>
      ))}
    </nav>
  );
}

export function SectionPages() {
  const section = sectionOf(route.value);
  if (section.name !== "earn" && section.name !== "portfolio") return null;
  return (
    <nav class="section-pages" aria-label={t(`app.section.${section.name}`)}>
      {section.pages.map((page) => (
        <a key={page} href={linkTo(page)} aria-current={page === route.value && "page"}>
          {t(`app.page.${page}`)}
        </a>
      ))}
    </nav>
  );
}
