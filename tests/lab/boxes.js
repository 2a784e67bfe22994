// Gathers the boxes of all visible texts and controls, and says which of them overlap, stick out or are cut off.
(() => {
  const problems = [];
  const seen = (box) => box.width > 0.5 && box.height > 0.5;
  const name = (part) => (part.text || '').slice(0, 24) + '@' + part.where;
  const meet = (one, two) => one.left < two.right && two.left < one.right && one.top < two.bottom && two.top < one.bottom;
  // A text is less high than its line.
  const lean = (box) => ({ left: box.left + 1, right: box.right - 1, top: box.top + box.height * 0.22, bottom: box.bottom - box.height * 0.22 });

  // The stages: one, two where worlds are compared, a small one beside the space-time diagram, none on the map of the course.
  for (const stage of document.querySelectorAll('[data-testid=stage]')) {
    const parts = [];
    const room = stage.closest('.stage-room, .glimpse-stage');
    const roomBox = room.getBoundingClientRect();
    const stageBox = stage.getBoundingClientRect();
    // The rows of a table scroll, but its columns must fit.
    const stageBottom = stage.matches('.table') ? stageBox.top + stage.scrollHeight : stageBox.bottom;
    const slack = (box, by) => ({ left: box.left + by, right: box.right - by, top: box.top + by, bottom: box.bottom - by });
    const isWithin = (box, outer) => box.left >= outer.left && box.right <= outer.right && box.top >= outer.top && box.bottom <= outer.bottom;
    // The texts of the stage, as far as they are not cut by an ellipsis or left to screen readers.
    const texts = document.createTreeWalker(stage, NodeFilter.SHOW_TEXT);
    while (texts.nextNode()) {
      const node = texts.currentNode;
      const parent = node.parentElement;
      const range = document.createRange();
      range.selectNodeContents(node);
      const style = getComputedStyle(parent);
      const box = style.overflowX === 'visible' ? range.getBoundingClientRect() : parent.getBoundingClientRect();
      if (!node.textContent.trim() || !seen(box) || style.clipPath === 'inset(50%)' || parent.closest('.links, .rebuilt, .table-messages')) continue;
      const part = { box, text: node.textContent, where: 'stage' };
      // A note or a countdown hangs on the edge of its card.
      const home = parent.closest('.note, .countdown, .copy, .server, .coordinator, .client, .wall-label, .zone');
      if (home && !isWithin(lean(box), slack(home.getBoundingClientRect(), -1.5))) problems.push('sticks out: ' + name(part) + ' of ' + home.className);
      if (!isWithin(lean(box), { ...slack(stageBox, -1), bottom: stageBottom + 1 })) problems.push('off the stage: ' + name(part));
      if (range.getClientRects().length === 1) parts.push(part);
    }
    // The shapes of the stage keep clear of each other. The corners of a circle's box are empty.
    const shapes = [...stage.querySelectorAll('.server, .coordinator, .client, .wait > span, .wall-label, .zone-name > span')].map((shape) => {
      const box = shape.getBoundingClientRect();
      return { box: slack(box, shape.matches('.round') ? box.width * 0.15 : 1), text: shape.dataset.testid || shape.textContent, where: 'shape' };
    });
    for (const [all, core] of [[parts, lean], [shapes, (box) => box]]) {
      for (let i = 0; i < all.length; i += 1) {
        for (let j = i + 1; j < all.length; j += 1) {
          if (meet(core(all[i].box), core(all[j].box))) problems.push('overlap: ' + name(all[i]) + ' and ' + name(all[j]));
        }
      }
    }
    if (stage.querySelector('.server, .table-server') === null) problems.push('the stage has no servers');
    // A click on the name of a zone meets nothing else.
    for (const title of stage.querySelectorAll('.zone-name[data-target] > span')) {
      const box = title.getBoundingClientRect();
      const [x, y] = [(box.left + box.right) / 2, (box.top + box.bottom) / 2];
      const other = document.elementFromPoint(x, y)?.closest('.handle, .server, .client, .coordinator');
      if (other) problems.push('a click on ' + title.textContent + ' meets ' + other.dataset.testid);
    }
    // The stage fits into its room, or its room scrolls; it is never wider.
    if (stageBox.width > roomBox.width + 1) problems.push('the stage is wider than its room: ' + stageBox.width + ' of ' + roomBox.width);
    if (stageBox.height > roomBox.height + 1 && getComputedStyle(room).overflowY === 'hidden') problems.push('the stage is cut off below');
    // On a large screen, the stage's room is not behind the tools or the footer.
    const tools = room.matches('main:not(.worlds) .stage-room') && document.querySelector('.tools-row')?.getBoundingClientRect();
    if (tools && seen(tools) && roomBox.bottom > tools.top + 1) problems.push('the stage is behind the tools');
  }

  // The texts and controls of the other parts.
  const others = [];
  // What lies behind a dialog is not looked at: it was before.
  const areas = document.querySelector('dialog[open]')
    ? 'dialog[open]'
    : '.bar, .story, .view-bar, .tools, .chaos-bar, .side .tabs, .pane, .drawer, .chaos-panel, .popover, .spacetime-foot, footer .transport, footer .log-box, .nudge, ' +
      '.lesson-bar, .path, .course-foot, .same-bar, .world > header, .situation, .outcomes, .mark-legend';
  for (const area of document.querySelectorAll(areas)) {
    const areaBox = area.getBoundingClientRect();
    if (!seen(areaBox)) continue;
    for (const control of area.querySelectorAll('button, input:not(.hidden), select, textarea, a.button')) {
      const box = control.getBoundingClientRect();
      if (!seen(box) || !control.checkVisibility({ opacityProperty: true, visibilityProperty: true }) || control.closest('details:not([open]) > :not(summary)')) continue;
      // A phone's bar of tools scrolls sideways.
      if (area.matches('.tools') && getComputedStyle(area).overflowX === 'auto') continue;
      if (box.right > areaBox.right + 1 || box.left < areaBox.left - 1) problems.push('outside of its area: ' + name({ text: control.dataset.testid || control.textContent, where: area.className || area.tagName }));
    }
    const walker = document.createTreeWalker(area, NodeFilter.SHOW_TEXT);
    while (walker.nextNode()) {
      const node = walker.currentNode;
      const parent = node.parentElement;
      // What explains a word floats over the page, as long as the pointer happens to be on the word.
      if (!node.textContent.trim() || parent.closest('[role=tooltip], svg, select, option, textarea, .unseen, .hidden, details:not([open]) > :not(summary), [aria-hidden=true], .marks, .bands')) continue;
      const range = document.createRange();
      range.selectNodeContents(node);
      const box = range.getBoundingClientRect();
      if (!seen(box) || !parent.checkVisibility({ opacityProperty: true, visibilityProperty: true })) continue;
      // What only a screen reader gets is clipped away.
      if (getComputedStyle(parent).clipPath === 'inset(50%)') continue;
      // Whoever cuts with an ellipsis does so on purpose, where the box allows it.
      let shown = { left: box.left, right: box.right, top: box.top, bottom: box.bottom };
      let cut = null;
      for (let up = parent; up && up !== document.body; up = up.parentElement) {
        const style = getComputedStyle(up);
        const clip = up.getBoundingClientRect();
        if (style.overflowX !== 'visible' && (shown.right > clip.right + 1 || shown.left < clip.left - 1)) {
          if (style.textOverflow !== 'ellipsis' && style.overflowX !== 'auto' && style.overflowX !== 'scroll') cut = up;
          shown.right = Math.min(shown.right, clip.right);
          shown.left = Math.max(shown.left, clip.left);
        }
        if (style.overflowY !== 'visible') {
          shown.top = Math.max(shown.top, clip.top);
          shown.bottom = Math.min(shown.bottom, clip.bottom);
        }
        // What is fixed lies over the page: no area around it cuts it.
        if (style.position === 'fixed') break;
      }
      // The hint stays at the foot of the story, and what is scrolled goes on behind it.
      const hint = !parent.closest('.hint') && parent.closest('.story')?.querySelector(':scope > .hint');
      if (hint && seen(hint.getBoundingClientRect())) shown.bottom = Math.min(shown.bottom, hint.getBoundingClientRect().top);
      if (shown.bottom - shown.top < 2 || shown.right - shown.left < 2) continue;
      const part = { box: { ...shown, width: shown.right - shown.left, height: shown.bottom - shown.top }, text: node.textContent.trim(), where: area.className || area.tagName, parent, lines: range.getClientRects() };
      if (cut) problems.push('cut off: ' + name(part));
      if (shown.right > areaBox.right + 1 || shown.left < areaBox.left - 1) problems.push('outside of its area: ' + name(part));
      if (shown.right > innerWidth + 1) problems.push('off the screen: ' + name(part));
      others.push(part);
    }
  }
  for (let i = 0; i < others.length; i += 1) {
    for (let j = i + 1; j < others.length; j += 1) {
      const [one, two] = [others[i], others[j]];
      if (one.where !== two.where || one.parent.contains(two.parent) && one.parent !== two.parent && one.lines.length > 1 || two.parent.contains(one.parent) && two.lines.length > 1) continue;
      if (one.lines.length > 1 || two.lines.length > 1) continue;
      if (meet(lean(one.box), lean(two.box))) problems.push('overlap: ' + name(one) + ' and ' + name(two));
    }
  }
  if (document.documentElement.scrollWidth > document.documentElement.clientWidth) problems.push('the page is wider than the screen');
  return [...new Set(problems)];
})()
