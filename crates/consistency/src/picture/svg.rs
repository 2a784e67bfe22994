//! A picture as a standalone SVG file.

use html_escape::encode_double_quoted_attribute as escape;

use super::model::{Bar, Picture, Row, Status};
use crate::report::Answer;

const MARGIN: usize = 16;
const LINE_HEIGHT: usize = 20;
const LANE_HEIGHT: usize = 42;
/// A generous width of one character of a label.
const CHARACTER_WIDTH: usize = 7;

const STYLE: &str = "text{font:12px sans-serif;fill:#1b1f24}.title{font-size:14px;font-weight:bold}\
.page{fill:#fff}.rule{stroke:#d0d7de}.bar{fill:#cfe3fb;stroke:#1f5fae}.point{fill:#1b1f24}\
.number{font-size:9px;fill:#fff;text-anchor:middle}.failed{fill:none;stroke:#6e7781}\
.unknown{fill-opacity:.4;stroke-dasharray:5 3}.blamed{fill:#ffd8d3;stroke:#b3261e;stroke-width:3}\
.strong{font-weight:bold}\
@media(prefers-color-scheme:dark){text,.point{fill:#e6edf3}.page,.number{fill:#0d1117}.rule{stroke:#3d444d}\
.bar{fill:#17375e;stroke:#79b8ff}.failed{fill:none;stroke:#9198a1}.blamed{fill:#5c1a16;stroke:#ff8f85}}";

impl Picture {
    /// An SVG document with the sentence as its title. It follows the viewer's light or dark theme.
    #[must_use]
    pub fn to_svg(&self) -> String {
        let verdict = match self.answer {
            Answer::Yes => "Linearizable.",
            Answer::No => "Not linearizable.",
            Answer::Unknown => "Unknown.",
        };
        let bars = || self.rows.iter().flat_map(|row| &row.bars);
        let left = 2 * MARGIN + self.rows.iter().map(|row| text_width(&row.client)).max().unwrap_or(0);
        let span = (44 * bars().count()).clamp(640, 4000);
        let mut canvas = Canvas { parts: Vec::new(), left, span, right: left + span, y: MARGIN };
        canvas.paragraph("title", &format!("{verdict} {}", self.sentence));
        canvas.paragraph("caption", &self.caption);
        canvas.y += MARGIN / 2;
        for row in &self.rows {
            canvas.row(row);
        }
        let legend = [
            (bars().any(|bar| bar.blamed), "✗ and a thick border mark the operations to blame."),
            (bars().any(|bar| bar.point.is_some()), "The numbered dots show when each operation takes effect."),
            (bars().any(|bar| bar.status == Status::Unknown), "A dashed bar has an unknown outcome."),
            (bars().any(|bar| bar.status == Status::Failed), "An empty bar had no effect."),
        ];
        let legend: Vec<&str> = legend.iter().filter(|(shown, _)| *shown).map(|(_, text)| *text).collect();
        canvas.paragraph("legend", &legend.join(" "));
        let width = canvas.right + MARGIN;
        let height = canvas.y + MARGIN;
        format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" \
             viewBox=\"0 0 {width} {height}\" role=\"img\">\n<title>{}</title>\n<desc>{}</desc>\n\
             <style>{STYLE}</style>\n<rect class=\"page\" width=\"100%\" height=\"100%\"/>\n{}\n</svg>\n",
            escape(&self.sentence),
            escape(&self.caption),
            canvas.parts.join("\n")
        )
    }
}

struct Canvas {
    parts: Vec<String>,
    /// Where position 0 is, and the distance to position 1.
    left: usize,
    span: usize,
    /// The right edge of everything drawn.
    right: usize,
    /// The top of the free space.
    y: usize,
}

impl Canvas {
    #[expect(clippy::cast_possible_truncation, clippy::cast_precision_loss, clippy::cast_sign_loss, reason = "pixels")]
    fn x(&self, position: f32) -> usize {
        self.left + (position * self.span as f32) as usize
    }

    fn text(&mut self, class: &str, x: usize, y: usize, text: &str) {
        self.parts.push(format!("<text class=\"{class}\" x=\"{x}\" y=\"{y}\">{}</text>", escape(text)));
    }

    fn paragraph(&mut self, class: &str, text: &str) {
        let size = if class == "title" { 5 } else { 4 };
        let mut lines: Vec<String> = Vec::new();
        for word in text.split_whitespace() {
            match lines.last_mut() {
                Some(line) if (text_width(line) + text_width(word)) * size / 4 < self.span => line.extend([" ", word]),
                _ => lines.push(word.to_owned()),
            }
        }
        for line in lines {
            self.y += LINE_HEIGHT;
            self.text(class, MARGIN, self.y - 4, &line);
        }
    }

    /// Assigns lanes again, since a label can be wider than its bar.
    fn row(&mut self, row: &Row) {
        let top = self.y;
        let end = self.left + self.span;
        self.parts.push(format!("<path class=\"rule\" d=\"M{MARGIN} {top}H{end}\"/>"));
        self.text("strong", MARGIN, top + 32, &row.client);
        let mut lane_ends: Vec<usize> = Vec::new();
        for bar in &row.bars {
            let start = self.x(bar.start);
            let lane = lane_ends.iter().position(|&end| end <= start).unwrap_or(lane_ends.len());
            lane_ends.resize(lane_ends.len().max(lane + 1), 0);
            lane_ends[lane] = self.bar(bar, top + lane * LANE_HEIGHT);
            self.right = self.right.max(lane_ends[lane]);
        }
        self.y += lane_ends.len() * LANE_HEIGHT;
    }

    /// Returns the right edge of the bar and its label.
    fn bar(&mut self, bar: &Bar, top: usize) -> usize {
        let x = self.x(bar.start);
        let width = self.x(bar.end).saturating_sub(x).max(4);
        let status = match bar.status {
            Status::Ok => "",
            Status::Failed => " failed",
            Status::Unknown => " unknown",
        };
        let (blamed, weight, mark) = if bar.blamed { (" blamed", "strong", "✗ ") } else { ("", "label", "") };
        self.parts.push(format!(
            "<rect class=\"bar{status}{blamed}\" x=\"{x}\" y=\"{}\" width=\"{width}\" height=\"16\" rx=\"3\">\
             <title>{}</title></rect>",
            top + 20,
            escape(&bar.description)
        ));
        let label = format!("{mark}{}", bar.label);
        self.text(weight, x, top + 15, &label);
        if let Some(point) = bar.point {
            let centre = self.x(point.position);
            let number = point.number.to_string();
            let radius = 7.max(3 * number.len() + 1);
            self.parts.push(format!(
                "<ellipse class=\"point\" cx=\"{centre}\" cy=\"{}\" rx=\"{radius}\" ry=\"7\"/>",
                top + 28
            ));
            self.text("number", centre, top + 31, &number);
        }
        x + width.max(text_width(&label) * if bar.blamed { 9 } else { 8 } / 8 + 4)
    }
}

/// East Asian characters and emoji are about twice as wide as others.
fn text_width(text: &str) -> usize {
    text.chars().map(|character| if character >= '\u{2e80}' { 2 * CHARACTER_WIDTH } else { CHARACTER_WIDTH }).sum()
}
