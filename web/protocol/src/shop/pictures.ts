// Reads a picture's header before a browser decodes it: a small file can have a billion pixels.

export const PICTURE_PIXELS_MAX = 17_000_000; // a larger picture is not shown

export interface PictureHeader {
  type: "image/png" | "image/jpeg" | "image/webp";
  pixels: number;
}

const JPEG_FRAMES = [0xffc0, 0xffc1, 0xffc2]; // baseline, extended, progressive
const JPEG_TABLES = [0xffc4, 0xffdb, 0xffdd, 0xfffe]; // with the restart interval and comments

/** The header of a PNG, JPEG or WebP; null for anything else, such as SVG, which has scripts. */
export function pictureHeader(bytes: Uint8Array): PictureHeader | null {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const text = (from: number, to: number) => String.fromCharCode(...bytes.subarray(from, to));
  try {
    if (text(0, 4) === "\x89PNG" && text(12, 16) === "IHDR") {
      return { type: "image/png", pixels: view.getUint32(16) * view.getUint32(20) };
    }
    if (text(0, 4) === "RIFF" && text(8, 15) === "WEBPVP8") {
      return { type: "image/webp", pixels: webpPixels(view, text(15, 16)) };
    }
    return text(0, 2) === "\xff\xd8" ? jpegHeader(view) : null;
  } catch {
    return null; // it ends within its header
  }
}

/** Skips only segments with a length: at any other, a decoder could find another frame than this. */
function jpegHeader(view: DataView): PictureHeader | null {
  for (let at = 2; ; at += 2 + view.getUint16(at + 2)) {
    const marker = view.getUint16(at);
    if (JPEG_FRAMES.includes(marker)) {
      return { type: "image/jpeg", pixels: view.getUint16(at + 5) * view.getUint16(at + 7) };
    }
    const isMetadata = marker >> 4 === 0xffe;
    if (!isMetadata && !JPEG_TABLES.includes(marker)) return null;
  }
}

function webpPixels(view: DataView, form: string): number {
  const bits = (at: number, skipped: number, count: number) =>
    (view.getUint32(at, true) >>> skipped) % 2 ** count;
  if (form === "X") return (bits(24, 0, 24) + 1) * (bits(27, 0, 24) + 1);
  if (form === "L") return (bits(21, 0, 14) + 1) * (bits(21, 14, 14) + 1);
  return form === " " ? bits(26, 0, 14) * bits(26, 16, 14) : Number.POSITIVE_INFINITY;
}
