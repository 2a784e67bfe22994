//! Shows the author's names in place of IDs. A component passes what it has drawn through [`shown`].

use std::cell::RefCell;
use std::rc::Rc;

use replicarium_engine::notation::Names;
use yew::prelude::*;
use yew::virtual_dom::{VNode, VTag};

/// The attributes that people read.
const LABELS: [&str; 4] = ["title", "aria-label", "aria-description", "aria-valuetext"];
/// The elements that hold a file's contents or a line to type.
const VERBATIM: [&str; 2] = ["pre", "code"];

thread_local! {
    static NAMES: RefCell<Names> = RefCell::default();
}

/// Sets the names of the run on display, before anything is drawn.
pub(crate) fn set(names: Names) {
    NAMES.set(names);
}

/// The names of the run on display.
pub(crate) fn current() -> Names {
    NAMES.with_borrow(Names::clone)
}

/// A text with names in place of IDs.
pub(crate) fn text(text: &str) -> String {
    NAMES.with_borrow(|names| names.apply(text.to_owned()))
}

/// HTML with names in its texts and labels. Nested components do this for themselves.
pub(crate) fn shown(mut html: Html) -> Html {
    if !NAMES.with_borrow(Names::is_empty) {
        rename(&mut html);
    }
    html
}

fn rename(node: &mut VNode) {
    match node {
        VNode::VText(node) => node.text = text(&node.text).into(),
        VNode::VList(list) => {
            let list = Rc::make_mut(list);
            list.iter_mut().for_each(rename);
            list.recheck_fully_keyed();
        }
        VNode::VTag(tag) if !VERBATIM.contains(&tag.tag()) => rename_tag(Rc::make_mut(tag)),
        _ => {}
    }
}

fn rename_tag(tag: &mut VTag) {
    for label in LABELS {
        let value = tag.attributes.iter().find(|(key, _)| *key == label).map(|(_, value)| value);
        if let Some(named) = value.map(text).filter(|named| Some(named.as_str()) != value) {
            tag.add_attribute(label, named);
        }
    }
    if let Some(children) = tag.children_mut() {
        rename(children);
    }
}
