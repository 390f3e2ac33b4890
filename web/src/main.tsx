// The start of the page: reach the network, then show the frame.

import "./style.css";
import { render } from "preact";
import { Frame } from "./app/Frame.tsx";
import { reportInterruption } from "./app/interruptions.ts";
import { fetchTheRestLater } from "./app/later.ts";
import { guardAgainstRepeats } from "./ui/repeats.ts";

const page = document.getElementById("page") as HTMLElement;
guardAgainstRepeats();
page.replaceChildren();
render(<Frame />, page);
reportInterruption();
fetchTheRestLater();
