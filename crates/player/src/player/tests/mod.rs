//! The front page as a visitor meets it, driven by its real messages.

mod all_clear;
mod attack;
mod browser;
mod controls;
mod data_centre;
mod frames;
mod guide;
mod judge;
mod judge_services;
mod lines;
mod lost_work;
mod own_files;
mod parts;
mod picture;
mod presenter;
mod random;
mod saved;
mod table;
mod verdicts;
mod visitor;
mod website;
mod website_guide;
mod zones;

use replicarium_engine::sim::ServerId;

const S1: ServerId = ServerId(1);
const S2: ServerId = ServerId(2);
const S3: ServerId = ServerId(3);
const S4: ServerId = ServerId(4);
