//! The disks of the durability model as a field of dots, and the calculator's chart.

use std::rc::Rc;

use yew::prelude::*;

use super::{Drawing, LEFT, line};
use crate::geometry::{Point, Rect};
use crate::layout::number;
use crate::scene::panels::Durability;
use crate::view::placed::data_box;

/// Each dot stands for a thousandth of the disks. `panels.css` has the same pitch.
const COLUMNS: usize = 100;
const ROWS: usize = 10;
const PITCH: f64 = 3.1;
const TOP: f64 = 27.0;
/// It has no factor in common with the number of dots, so its multiples scatter over all of them.
const STRIDE: usize = 379;

fn place(disk: usize) -> Point {
    let dot = (disk + 1) * STRIDE % (COLUMNS * ROWS);
    Point { x: LEFT + 1.0 + PITCH * number(dot % COLUMNS), y: TOP + PITCH * number(dot / COLUMNS) }
}

pub(super) fn draw(drawing: &mut Drawing, own: &Durability) {
    let right = LEFT + PITCH * number(COLUMNS);
    drawing.title(format!("{} among {} disks", own.design, own.disks), String::new());
    let rows = (0..ROWS).map(|row| TOP + PITCH * number(row));
    let dots: String = rows.map(|y| line(Point { x: LEFT, y }, Point { x: right, y })).collect();
    drawing.elements.push(html! { <path class="disks" d={dots} /> });
    let servers = own.destroyed.len();
    for Point { x, y } in (0..servers).map(place) {
        drawing.rect("own-disk", Rect { x, y, width: 0.0, height: 0.0 }.grown(5.5));
    }
    let mut destroyed: Vec<usize> = (0..servers).filter(|disk| own.destroyed[*disk]).collect();
    if own.has_burst && own.burst_per_mille > 0 {
        destroyed.extend((servers..).take(own.burst_per_mille.saturating_sub(destroyed.len())));
        let text = format!("✕ {:.1} % fail at once", number(own.burst_per_mille) / 10.0).replace(".0", "");
        drawing.text("end lost", right, 17.0, text.clone());
        drawing.description.push(text);
    }
    for at in destroyed.into_iter().map(place) {
        drawing.cross(at);
    }
    drawing.text("title", LEFT, 73.0, own.nines.clone());
    drawing.text("muted", LEFT, 87.0, own.chance.clone());
    drawing.description.extend([own.nines.clone(), own.chance.clone()]);
}

pub(super) fn chart(svg: &Rc<str>, area: Rect) -> Html {
    // The chart has only numbers and fixed words, none of the author's text.
    let chart = Html::from_html_unchecked(AttrValue::from(Rc::clone(svg)));
    html! { <div class="nines-chart" data-testid="panel-chart" data-box={data_box(area)}>{ chart }</div> }
}
