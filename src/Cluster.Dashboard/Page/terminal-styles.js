// xterm.js writes <style> elements and style attributes, which the page's Content-Security-Policy blocks. This module
// passes the same CSS through the CSS object model, which the policy allows, so the policy needs no 'unsafe-inline'.
// It changes the page's document, because the scroll bar and the rows of xterm.js ignore its option documentOverride.

/** Replaces a <style> element. Its rules apply while it is in the document. */
class AdoptedStyle extends HTMLElement {
  sheet = new CSSStyleSheet();

  set textContent(css) {
    this.sheet.replaceSync(css);
  }

  connectedCallback() {
    document.adoptedStyleSheets = [...document.adoptedStyleSheets, this.sheet];
  }

  disconnectedCallback() {
    document.adoptedStyleSheets = document.adoptedStyleSheets.filter(sheet => sheet !== this.sheet);
  }
}

customElements.define('adopted-style', AdoptedStyle);

const createElement = document.createElement.bind(document);

document.createElement = (tag, options) => tag === 'style' ? new AdoptedStyle() : createElement(tag, options);

// Text with a 24-bit colour is a span with a style attribute.
HTMLSpanElement.prototype.setAttribute = function (name, value) {
  if (name === 'style') {
    this.style.cssText = value;
    return;
  }

  Element.prototype.setAttribute.call(this, name, value);
};
