// Shows raster pictures. The bytes decide what is one, never a name or a type.

import { rasterFormat, SIGNATURE_BYTES } from './content.js';
import { button, el } from './dom.js';

export const MAX_PICTURE_BYTES = 20 << 20;
const MAX_PIXELS = 64_000_000;

/**
 * Returns a picture that a click enlarges, or nothing if the bytes are no raster picture of a sensible size.
 * @param {Blob} blob
 * @param {string} name
 */
export async function picture(blob, name) {
  const format = rasterFormat(new Uint8Array(await blob.slice(0, SIGNATURE_BYTES).arrayBuffer()));
  if (!format || blob.size > MAX_PICTURE_BYTES) return undefined;
  const image = Object.assign(el('img', ''), { alt: name, draggable: false });
  await new Promise((resolve) => {
    image.onload = image.onerror = resolve;
    image.src = URL.createObjectURL(new Blob([blob], { type: `image/${format}` }));
  });
  URL.revokeObjectURL(image.src);
  const pixels = image.naturalWidth * image.naturalHeight;
  if (pixels === 0 || pixels > MAX_PIXELS) return undefined;
  const toggle = () => {
    frame.ariaPressed = String(frame.ariaPressed !== 'true');
  };
  const frame = button('picture', '', toggle, `Enlarge the picture ${name}`);
  frame.ariaPressed = 'false';
  frame.append(image);
  return frame;
}
