// Keeps what is half typed, for each audience, until its tab is closed.

/** @type {Map<string, string>} */
const drafts = new Map();

/** @param {string} audience */
const nameOf = (audience) => `unibus-draft-${audience}`;

/** @param {string} audience */
export const draftFor = (audience) => drafts.get(audience) ?? sessionStorage.getItem(nameOf(audience)) ?? '';

/**
 * @param {string} audience
 * @param {string} text
 */
export function keepDraft(audience, text) {
  drafts.set(audience, text);
  sessionStorage.removeItem(nameOf(audience));
  try {
    if (text) sessionStorage.setItem(nameOf(audience), text);
  } catch {
    // A text beyond the browser's quota lasts only until a reload.
  }
}
