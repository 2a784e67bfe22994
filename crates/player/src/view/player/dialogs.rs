//! Draws the open dialog. The content of most is downloaded on demand.

use replicarium_engine::text::visible;
use replicarium_table::grid::request::Request;
use replicarium_table::redesign::Redesign;
use replicarium_table::view;
use yew::prelude::*;

use super::screen::Screen;
use super::sheets;
use crate::action::Action;
use crate::parts::{part, with_reader};
use crate::player::dialog::Dialog;
use crate::player::message::{Message, RunMessage, SearchMessage};
use crate::search::attack::{BEGIN_ATTACK, BeginAttack};
use crate::search::report::Report;
use crate::view::search::{SearchPanel, Searched, TITLE, report};
use crate::view::style::with_styles;
use crate::view::why::Why;
use crate::view::{dialog, file};

#[derive(Clone, Copy)]
pub(super) struct Analyses {
    pub(super) begin_attack: BeginAttack,
    report: fn(&Report) -> Html,
    search: fn(&Screen<'_>, Searched) -> Html,
    why: fn(&Screen<'_>, String) -> Html,
}

part!(pub(super) ANALYSES: Analyses in analyses = with_styles(with_reader(Analyses {
    begin_attack: BEGIN_ATTACK,
    report: report::draw,
    search: |screen, searched| html! {
        <SearchPanel {searched} watch={screen.callback(SearchMessage::Watch)} fix={screen.callback(SearchMessage::Adopt)} />
    },
    why: |screen, file| html! { <Why run={screen.run.clone()} {file} /> },
})));

pub(super) fn draw(screen: &Screen<'_>) -> Option<Html> {
    let mode = screen.player.mode();
    let open = screen.player.dialog()?;
    let frame = |key: &'static str, title: String, content: Html| {
        let class = classes!(matches!(open, Dialog::Why(_) | Dialog::Search(_) | Dialog::Report(_)).then_some(key));
        let is_form = matches!(open, Dialog::NewFile | Dialog::Copy(..));
        html! { <dialog::Dialog {key} {title} {class} {is_form} closed={screen.sends(Message::Close)}>{ content }</dialog::Dialog> }
    };
    let form = |copy| match file::FORM.get() {
        Some(form) => form(mode, copy, screen.callback(RunMessage::Act)),
        None => screen.wait_for(&file::FORM),
    };
    let analysis = |draw: &dyn Fn(Analyses) -> Html| ANALYSES.get().map_or_else(|| screen.wait_for(&ANALYSES), draw);
    Some(match open {
        Dialog::NewFile => {
            let content = html! {
                <>
                    <>{ form(None) }</>
                    if mode.free_play().is_some() {
                        <div class="file-upload">
                            { screen.upload_button("Choose a file from this computer", false) }
                            <small>{ "You can also drop one on the page." }</small>
                        </div>
                    }
                </>
            };
            frame("new-file", "Write a file".to_owned(), content)
        }
        Dialog::Copy(server, file) => {
            let place = mode.session()?.names().label(*server);
            let title = format!("{} on {place}", visible(mode.session()?.file_name(*file)));
            frame("copy", title, form(Some((*server, *file))))
        }
        Dialog::Menu(server) => {
            let grid = &mode.table()?.grid;
            let column = grid.column(*server)?;
            let title = format!("{} ({})", grid.names.label(*server), grid.role(column));
            let give = screen.callback(|command| Message::Run(RunMessage::Act(Action::Give(command))));
            let server = *server;
            let rename =
                screen.callback(move |name| Message::Request(Request::Redesign(Redesign::NameServer(server, name))));
            let name = mode.free_play().map(|_| view::name_form::draw(&grid.names.label(server), rename));
            frame("menu", title, html! { <>{ view::menu::draw(column, &give) }<>{ name }</></> })
        }
        Dialog::Why(file) => {
            frame("why", "Why it is lost".to_owned(), analysis(&|part| (part.why)(screen, file.clone())))
        }
        Dialog::Search(searched) => {
            frame("search-dialog", TITLE.to_owned(), analysis(&|part| (part.search)(screen, searched.clone())))
        }
        Dialog::Report(report) => {
            let content = html! { <div class="search-panel">{ analysis(&|part| (part.report)(report)) }</div> };
            frame("search-dialog", "Details of the search".to_owned(), content)
        }
        Dialog::Sheet(sheet) => {
            frame("sheet", sheets::title(sheet).to_owned(), (sheets::GUIDE.get()?.draw)(screen, sheet))
        }
    })
}
