//! Draws a chart. Colours are attributes, so any viewer shows them, and a page's style sheet overrides them by class.

use super::Chart;
use super::labels::Area;
use super::layout::{Layout, Mark, RADIUS};

const TITLE: &str = "Nines of durability, for one file and one year";
const QUIET: &str = "#5a616b";

pub(super) fn draw(chart: &Chart<'_>, width: f64, height: f64) -> String {
    let layout = Layout::new(chart, width, height);
    let Layout { storage, nines, .. } = &layout;
    let rule = |y: f64| format!("M{:.1} {y:.1}H{:.1}", storage.start, storage.end);
    let mut parts = vec![
        format!(
            "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 {width} {height}' width='{width}' height='{height}' \
             role='img' aria-label='{TITLE}, against the cost in storage' font-family='sans-serif' font-size='13' \
             color='{QUIET}' fill='currentColor'>"
        ),
        format!("<rect class='ground' width='{width}' height='{height}' fill='#fff'/>"),
        text(4.0, 15.0, "start", TITLE),
        text(width / 2.0, height - 4.0, "middle", "Cost: bytes stored for each byte of data"),
    ];
    for &tick in &nines.ticks {
        parts.push(format!("<path class='grid' d='{}' stroke='#dcd7cc'/>", rule(nines.at(tick))));
        parts.push(text(storage.start - 5.0, nines.at(tick) + 4.0, "end", &tick.to_string()));
    }
    parts.extend(
        storage.ticks.iter().map(|&tick| text(storage.at(tick), nines.start + 16.0, "middle", &format!("{tick}×"))),
    );

    let (x, y) = if layout.is_wide { (width - 310.0, 15.0) } else { (10.0, 35.0) };
    parts.extend([circle(x, y - 4.5, 4.0, true), text(x + 9.0, y, "start", "independent failures")]);
    if chart.has_correlated() {
        parts.extend([circle(x + 156.0, y - 4.5, 4.0, false), text(x + 165.0, y, "start", "with correlated ones")]);
    }
    if let Some(goal) = chart.goal {
        parts.push(format!(
            "<g class='goal' color='#00694a' fill='currentColor'><path d='{}' stroke='currentColor' \
             stroke-dasharray='8 4'/>{}</g>",
            rule(nines.at(goal)),
            layout.goal_label.map_or_default(|area| label(area, "goal"))
        ));
    }
    parts.extend(layout.marks.iter().map(design));
    parts.push("</svg>\n".to_owned());
    parts.join("\n")
}

fn design(mark: &Mark<'_>) -> String {
    let Mark { point, x, independent: y, .. } = *mark;
    let name = point.design.to_string();
    let (class, colour) = if point.is_current { ("design chosen", "#0072b2") } else { ("design", QUIET) };
    let correlated = mark.correlated.map(|_| format!(", {:.1} with correlated ones", point.nines));
    let mut parts = vec![format!(
        "<g class='{class}' data-design='{name}' color='{colour}' fill='currentColor'>\
         <title>{name}: {:.2}× storage, {:.1} nines with independent failures{}</title>",
        point.overhead,
        point.independent_nines,
        correlated.unwrap_or_default()
    )];
    if let Some(area) = mark.label {
        let y = mark.correlated.unwrap_or(y);
        if area.distance((x, y)) > 2.0 * RADIUS {
            let (to_x, to_y) = area.nearest((x, y));
            parts.push(format!("<path d='M{x:.1} {y:.1}L{to_x:.1} {to_y:.1}' stroke='currentColor'/>"));
        }
        parts.push(label(area, &name));
    }
    let line = |to: f64| format!("<path d='M{x:.1} {y:.1}V{to:.1}' stroke='currentColor' stroke-dasharray='3 4'/>");
    parts.extend(mark.correlated.map(line));
    parts.push(circle(x, y, RADIUS, true));
    parts.extend(mark.correlated.map(|y| circle(x, y, RADIUS - 1.0, false)));
    parts.concat() + "</g>"
}

fn label(area: Area, content: &str) -> String {
    format!("<g class='label' font-size='14' font-weight='600'>{}</g>", text(area.x, area.y + 5.0, "middle", content))
}

fn text(x: f64, y: f64, anchor: &str, content: &str) -> String {
    format!("<text x='{x:.1}' y='{y:.1}' text-anchor='{anchor}'>{content}</text>")
}

fn circle(x: f64, y: f64, radius: f64, is_open: bool) -> String {
    let fill = if is_open { " class='ground' fill='#fff'" } else { "" };
    format!("<circle cx='{x:.1}' cy='{y:.1}' r='{radius}' stroke='currentColor' stroke-width='2'{fill}/>")
}
