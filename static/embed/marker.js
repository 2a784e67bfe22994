// Shows a figure on another origin that the whole site is hosted here. See `figure/own-site.js`.
document.currentScript?.setAttribute("data-loaded", "");
