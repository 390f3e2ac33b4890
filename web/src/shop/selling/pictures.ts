// Prepares pictures for publication: upright, reduced, and with nothing but their pixels.

import { pictureHeader } from "@outcry/protocol/shop";
import { t } from "./texts.ts";

const SOURCE_BYTES_MAX = 64 * 2 ** 20; // a larger file is not read
const SOURCE_PIXELS_MAX = 80_000_000; // a larger picture is not decoded
const QUALITY = 0.85;
export const PICTURE_TYPES = "image/jpeg,image/png,image/webp";
/** The pixels of the longer side. */
export const SIDES = { picture: 1_600, thumbnail: 400, avatar: 160 };

/** A JPEG on white. It does not keep the file's name either, in which cameras write the date. */
export async function cleanPicture(source: File, use: keyof typeof SIDES): Promise<File> {
  const canvas = document.createElement("canvas");
  await drawPicture(canvas, source, SIDES[use]);
  const made = await new Promise<Blob | null>((done) => canvas.toBlob(done, "image/jpeg", QUALITY));
  if (!made) throw refusal(source, "damaged");
  return new File([made], `${use}.jpg`);
}

/** Fill a canvas with a picture, if its header allows decoding it. */
export async function drawPicture(canvas: HTMLCanvasElement, source: File, side: number) {
  if (source.size > SOURCE_BYTES_MAX) throw refusal(source, "large");
  const header = pictureHeader(new Uint8Array(await source.arrayBuffer()));
  if (!header) throw refusal(source, "damaged");
  if (header.pixels > SOURCE_PIXELS_MAX) throw refusal(source, "large");
  const bitmap = await createImageBitmap(source).catch(() => null);
  const pen = canvas.getContext("2d");
  if (!bitmap || !pen) throw refusal(source, "damaged");
  const scale = Math.min(1, side / Math.max(bitmap.width, bitmap.height));
  canvas.width = Math.max(1, Math.round(bitmap.width * scale));
  canvas.height = Math.max(1, Math.round(bitmap.height * scale));
  pen.fillStyle = "white";
  pen.imageSmoothingQuality = "high";
  pen.fillRect(0, 0, canvas.width, canvas.height);
  pen.drawImage(bitmap, 0, 0, canvas.width, canvas.height);
  bitmap.close();
}

function refusal({ name }: File, why: "large" | "damaged"): Error {
  return new Error(t(`selling.picture.${why}`, { name }));
}
